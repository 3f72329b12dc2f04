// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.maintenance.RecordHasher;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;

/**
 * The hash of a backup's key history. A member with the same content returns the same hash from
 * {@code HashKV}.
 *
 * @param hashRevision the revision up to which records are hashed
 * @param compactRevision the compact revision, -1 if there never was a compaction
 */
public record BackupHash(int hash, long hashRevision, long compactRevision) {

  /**
   * Computes the hash. This reads the history twice, and needs as much off-heap memory as a
   * member's key index.
   *
   * @param wanted the revision up to which records are hashed; 0 for the newest
   * @throws StoreException if the backup ends before {@code wanted}, or was compacted beyond it
   */
  public static BackupHash of(Backup backup, long wanted) throws IOException {
    long compacted = backup.compaction().compactRevision();
    try (KeyIndex index = KeyIndex.frugal()) {
      HistoryEntries history = new HistoryEntries(backup);
      var _ = history.load(index);
      long newest = Math.max(history.newest(), compacted);
      if (wanted > newest) {
        throw new StoreException(new Reason.FutureRevision());
      }
      if (wanted > 0 && wanted < compacted) {
        throw new StoreException(new Reason.Compacted(compacted));
      }
      long revision = wanted == 0 ? newest : wanted;
      return new BackupHash(hash(backup, index, compacted, revision), revision, compacted);
    }
  }

  private static int hash(Backup backup, KeyIndex index, long compacted, long revision)
      throws IOException {
    RecordHasher hasher = new RecordHasher(compacted, revision);
    BucketEntries records = backup.database().entries(Backup.KEY);
    try (IndexView keys = index.view()) {
      while (records.next() && RevisionKey.parse(records.key()).main() <= revision) {
        // For --bump-revision, etcdutl writes a marker record that belongs to no key. etcd always
        // keeps this record and includes it in the hash.
        boolean everyRecord = compacted < 0 || records.value().isEmpty();
        hasher.add(records.key(), records.value(), everyRecord ? null : keys);
      }
    }
    return hasher.hash();
  }
}
