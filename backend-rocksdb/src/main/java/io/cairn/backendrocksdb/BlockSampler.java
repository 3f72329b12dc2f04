// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.storage.StorageOptions;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Finds the record that occupies a given byte of a table's files, even if the record is deleted.
 *
 * <p>RocksDB tells the size of all blocks that end before a key, from the files' indexes alone.
 * That size rises at the last key of each block, so a binary search finds this key. The larger a
 * record is, the more likely it is to end its block. A sample of such records thus measures bytes.
 */
record BlockSampler(RocksDB database, ColumnFamilyHandle family) {
  private static final byte[] EMPTY = {};

  /** The size of the table's current files. */
  long fileBytes() throws RocksDBException {
    return database.getLongProperty(family, "rocksdb.live-sst-files-size");
  }

  /** The end of the offsets, which is about {@link #fileBytes}. It may read the files' indexes. */
  long bytes() {
    return bytesBetween(EMPTY, RocksDbEngine.ABOVE_ALL_KEYS);
  }

  /** Returns the last key of the block at {@code offset}, with all blocks in the order of keys. */
  byte[] keyAt(long offset) {
    byte[] key = EMPTY;
    while (key.length < StorageOptions.KEY_BYTES_MAX) {
      byte[] longer = successor(key);
      int low = -1;
      int high = 0xff;
      // Most bytes of a revision are zero, so the search begins there.
      for (int probe = 1; low < high; probe = (low + high + 1) / 2) {
        longer[key.length] = (byte) probe;
        if (bytesBetween(EMPTY, longer) <= offset) {
          low = probe;
        } else {
          high = probe - 1;
        }
      }
      if (low < 0) {
        break;
      }
      longer[key.length] = (byte) low;
      key = longer;
    }
    return key;
  }

  /** Whether a block ends with {@code key}, although the table does not have that key. */
  boolean isGarbage(byte[] key) throws RocksDBException {
    return database.get(family, key, EMPTY) == RocksDB.NOT_FOUND
        && bytesBetween(key, successor(key)) > 0;
  }

  private long bytesBetween(byte[] from, byte[] to) {
    try (Slice start = new Slice(from);
        Slice limit = new Slice(to)) {
      List<Range> range = List.of(new Range(start, limit));
      return database.getApproximateSizes(family, range, SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
