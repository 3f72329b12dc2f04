// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Looks up many keys. Stepping with an iterator is faster for keys that are close together in the
 * table, such as those of one bulk load. On a block cache hit, stepping takes 0.4 us per key,
 * compared with 1.8 us for a point lookup. On a cache miss, stepping saves even more. This class
 * therefore first tries to step. If the keys are far apart, the class makes some point lookups and
 * then tries to step again. It starts with only a few point lookups, because the gaps may soon
 * shrink. For example, if many clients wrote a range concurrently, the gaps are wide at the start
 * and end of the range but narrow in the middle.
 *
 * <p>RocksDB's multi-get is not used. If a block is damaged, the Java binding of multi-get reports
 * the block's keys as absent. Multi-get is also hardly faster than point lookups.
 */
final class RocksDbLookup {
  /** The minimum number of keys for which an iterator is faster than single lookups. */
  private static final int KEYS_TO_WALK_MIN = 4;

  /**
   * The maximum number of iterator steps to take in search of a key. This many steps within one
   * block cost as much as one seek.
   */
  private static final int STEPS_MAX = 24;

  private static final int JUMPS_IN_A_ROW_MAX = 3;

  /**
   * The initial number of point lookups to fall back on when keys are too far apart for the
   * iterator. Afterwards the iterator is tried again. Each time it fails, the number doubles, up to
   * {@link #SINGLE_KEYS_MAX}.
   */
  private static final int FIRST_SINGLE_KEYS = 4;

  private static final int SINGLE_KEYS_MAX = 64;

  private final RocksDB database;
  private final ColumnFamilyHandle family;
  private final ReadOptions reads;
  private final Slices slices = new Slices();

  /**
   * The key at the iterator's position. {@code currentKeyLength} is -1 once the iterator is past
   * the last key.
   */
  private final byte[] currentKey = new byte[256];

  private int currentKeyLength = -1;

  /**
   * The steps that cover one block, judged by the latest value. Each further block is read and
   * decompressed in vain.
   */
  private int stepsMax = STEPS_MAX;

  RocksDbLookup(RocksDB database, ColumnFamilyHandle family, ReadOptions reads) {
    this.database = database;
    this.family = family;
    this.reads = reads;
  }

  void get(List<Bytes> keys, StorageView.Found found) throws RocksDBException {
    if (keys.size() < KEYS_TO_WALK_MIN) {
      int position = 0;
      for (Bytes key : keys) {
        report(position++, single(key), found);
      }
      return;
    }
    try (RocksIterator iterator = database.newIterator(family, reads)) {
      walk(iterator, keys, found);
    }
  }

  private void walk(RocksIterator iterator, List<Bytes> keys, StorageView.Found found)
      throws RocksDBException {
    int jumps = 0;
    int singleKeys = 0;
    int nextSingleKeys = FIRST_SINGLE_KEYS;
    int position = -1;
    for (Bytes key : keys) {
      position++;
      if (singleKeys > 0) {
        singleKeys--;
        report(position, single(key), found);
        continue;
      }
      if (stepTo(iterator, key)) {
        jumps = 0;
        nextSingleKeys = FIRST_SINGLE_KEYS;
      } else {
        iterator.seek(RocksDbEngine.array(key));
        look(iterator);
        if (++jumps >= JUMPS_IN_A_ROW_MAX) {
          singleKeys = nextSingleKeys;
          nextSingleKeys = Math.min(2 * nextSingleKeys, SINGLE_KEYS_MAX);
        }
      }
      if (compareWithCurrent(key) == 0) {
        Bytes value = slices.value(iterator);
        stepsMax = Math.clamp(RocksDbSettings.BLOCK_BYTES / (value.length() + 1), 1, STEPS_MAX);
        found.value(position, value);
      }
    }
  }

  /**
   * Steps forward to a key. Returns false if the key is too far ahead or precedes the iterator's
   * position.
   */
  private boolean stepTo(RocksIterator iterator, Bytes key) throws RocksDBException {
    int compared = compareWithCurrent(key);
    for (int steps = 0; compared > 0 && steps < stepsMax; steps++) {
      iterator.next();
      look(iterator);
      compared = compareWithCurrent(key);
    }
    return compared == 0;
  }

  private void look(RocksIterator iterator) throws RocksDBException {
    if (iterator.isValid()) {
      currentKeyLength = iterator.key(currentKey, 0, currentKey.length);
    } else {
      currentKeyLength = -1;
      iterator.status(); // An error also invalidates the iterator.
    }
  }

  /**
   * Compares {@code key} with the iterator's current key. An exhausted iterator counts as greater
   * than every key.
   */
  private int compareWithCurrent(Bytes key) {
    if (currentKeyLength < 0) {
      return -1;
    }
    int from = key.offset();
    return Arrays.compareUnsigned(
        key.array(), from, from + key.length(), currentKey, 0, currentKeyLength);
  }

  private byte @Nullable [] single(Bytes key) throws RocksDBException {
    return database.get(family, reads, RocksDbEngine.array(key));
  }

  private static void report(int position, byte @Nullable [] value, StorageView.Found found) {
    if (value != null) {
      found.value(position, Bytes.of(value));
    }
  }
}
