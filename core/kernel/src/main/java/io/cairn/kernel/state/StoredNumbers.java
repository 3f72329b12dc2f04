// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * The store-wide numbers, such as the applied index, in the engine's {@code meta} table. They are
 * committed together with the data they describe, so the numbers and the data in a view always
 * match.
 *
 * @param appliedIndex the last applied entry
 * @param appliedTerm that entry's term
 * @param revision the store's revision; records beyond it belong to an entry that is not complete
 * @param compactRevision the oldest readable revision, -1 if there never was a compaction
 * @param compacted the revision of the last compaction that has finished deleting records from this
 *     engine, -1 for none
 */
public record StoredNumbers(
    long appliedIndex, long appliedTerm, long revision, long compactRevision, long compacted) {
  private static final List<Bytes> KEYS =
      List.of(
          Tables.APPLIED_INDEX,
          Tables.APPLIED_TERM,
          Tables.REVISION,
          Tables.COMPACTION_FLOOR,
          Tables.COMPACTED);

  /**
   * Reads the stored numbers from {@code view}. Returns the numbers of an empty store if none are
   * stored.
   */
  public static StoredNumbers of(StorageView view) {
    long[] found = {0, 0, 1, -1, -1};
    view.get(
        Tables.META,
        KEYS,
        (position, value) -> {
          if (value.length() != Long.BYTES) {
            throw new StorageException.Damaged(
                "'%s' in table 'meta' has %d bytes instead of 8"
                    .formatted(KEYS.get(position), value.length()));
          }
          found[position] = value.asByteBuffer().getLong();
        });
    return new StoredNumbers(found[0], found[1], found[2], found[3], found[4]);
  }

  /** Whether compaction has finished deleting records up to the compact revision. */
  public boolean isFreed() {
    return compacted == compactRevision;
  }
}
