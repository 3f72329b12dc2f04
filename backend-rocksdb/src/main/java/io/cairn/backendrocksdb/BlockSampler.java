// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.storage.StorageOptions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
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

  /** Begins a series of searches, which is valid until the files change. */
  Search search() {
    return new Search(key -> bytesBetween(EMPTY, key));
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

  /** Asks RocksDB only what its earlier responses do not imply, because each question is costly. */
  static final class Search {
    private final ToLongFunction<byte[]> bytesBefore;
    private final TreeMap<byte[], Long> known = new TreeMap<>(Arrays::compareUnsigned);
    private byte[] found = EMPTY;

    Search(ToLongFunction<byte[]> bytesBefore) {
      this.bytesBefore = bytesBefore;
    }

    /** Returns the last key of the block at {@code offset}, with all blocks in the keys' order. */
    byte[] keyAt(long offset) {
      byte[] key = EMPTY;
      while (key.length < StorageOptions.KEY_BYTES_MAX) {
        if (key.length < found.length) {
          // The keys of a table tend to end alike, so the rest of the previous key is tried first.
          byte[] guess = found.clone();
          System.arraycopy(key, 0, guess, 0, key.length);
          if (!isPast(guess, offset) && isPast(successor(guess), offset)) {
            key = guess;
            break;
          }
        }
        int next = nextByte(key, offset);
        if (next < 0) {
          break;
        }
        key = successor(key);
        key[key.length - 1] = (byte) next;
      }
      found = key;
      return key;
    }

    /** Returns the byte that follows {@code prefix} in the wanted key, or -1 if the key ends. */
    private int nextByte(byte[] prefix, long offset) {
      int low = -1;
      int high = 0xff;
      // Most bytes of a revision are zero, so the search begins there.
      for (int probe = 1; low < high; probe = (low + high + 1) / 2) {
        byte[] longer = successor(prefix);
        longer[prefix.length] = (byte) probe;
        if (isPast(longer, offset)) {
          high = probe - 1;
        } else {
          low = probe;
        }
      }
      return low;
    }

    /** Whether the block at {@code offset} ends before {@code key}. */
    private boolean isPast(byte[] key, long offset) {
      Map.Entry<byte[], Long> below = known.floorEntry(key);
      if (below != null && below.getValue() > offset) {
        return true;
      }
      Map.Entry<byte[], Long> above = known.ceilingEntry(key);
      if (above != null && above.getValue() <= offset) {
        return false;
      }
      return known.computeIfAbsent(key, bytesBefore::applyAsLong) > offset;
    }
  }
}
