// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The status of a backup, as etcd's tools report it.
 *
 * @param hash CRC-32C over the names, keys and values of all buckets
 * @param revision the revision of the newest record, 0 if there is none
 * @param keys the number of keys that exist at that revision
 * @param bytes the size of the database
 * @param version the version of etcd's storage; empty before 3.6
 */
public record BackupStatus(int hash, long revision, long keys, long bytes, String version) {

  /**
   * Computes the status by reading the whole backup. This needs as much off-heap memory as a
   * member's key index.
   */
  public static BackupStatus of(Backup backup) throws IOException {
    CRC32C crc = new CRC32C();
    for (String name : backup.database().buckets()) {
      crc.update(name.getBytes(StandardCharsets.UTF_8));
      BucketEntries entries = backup.database().entries(name);
      while (entries.next()) {
        update(crc, entries.key());
        update(crc, entries.value());
      }
    }
    try (KeyIndex index = KeyIndex.frugal()) {
      HistoryEntries history = new HistoryEntries(backup);
      long alive = history.load(index).alive();
      return new BackupStatus(
          (int) crc.getValue(),
          history.at().main(),
          alive,
          backup.database().databaseBytes(),
          backup.storageVersion());
    }
  }

  private static void update(CRC32C crc, Bytes bytes) {
    crc.update(bytes.array(), bytes.offset(), bytes.length());
  }
}
