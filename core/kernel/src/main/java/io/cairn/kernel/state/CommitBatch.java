// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The mutations of one commit to the engine.
 *
 * <p>The mutation for a record is built lazily, when the engine reads that element of the list.
 * Only then is the record copied from the recent log and prefixed with its checksum. Copying in
 * advance would create megabytes of young objects. Every garbage collection during the commit would
 * have to move those objects, which would lengthen the pause.
 */
@OnLane("owner")
final class CommitBatch extends AbstractList<Mutation> implements RandomAccess {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  private final List<Supplier<Mutation>> mutations = new ArrayList<>();
  private long recordBytes;

  /**
   * Maps each key in {@link Tables#AUTH} to the position of its put in this batch. Any deletion
   * from that table clears the map.
   */
  private final Map<Bytes, Integer> accessRows = new TreeMap<>();

  /** Appends a mutation that stores a record. The record's bytes must not change afterwards. */
  void addRecord(long main, int sub, boolean isTombstone, Bytes record) {
    // Let the lambda capture the array, offset and length instead of the Bytes object. The lambda
    // is then the only object that the batch retains for each record.
    byte[] array = record.array();
    int offset = record.offset();
    int length = record.length();
    mutations.add(() -> {
      Bytes key = RevisionKey.encode(main, sub, isTombstone);
      return new Mutation.Put(
          Tables.REVISIONS, key, FORMAT.seal(key, Bytes.of(array, offset, length)));
    });
    recordBytes += RevisionKey.length(isTombstone) + RecordFormat.CHECKSUM + length;
  }

  /** Returns the total stored size of the records, counting both keys and values. */
  long recordBytes() {
    return recordBytes;
  }

  /**
   * Adds a mutation. If the batch writes the same user or role twice, the second put replaces the
   * first. This saves space, because one role can take megabytes.
   */
  @Override
  public boolean add(Mutation mutation) {
    if (mutation.table().equals(Tables.AUTH)) {
      if (mutation instanceof Mutation.Put put) {
        Integer earlier = accessRows.putIfAbsent(put.key(), mutations.size());
        if (earlier != null) {
          mutations.set(earlier, () -> mutation);
          return true;
        }
      } else {
        accessRows.clear();
      }
    }
    return mutations.add(() -> mutation);
  }

  @Override
  public Mutation get(int index) {
    return mutations.get(index).get();
  }

  @Override
  public int size() {
    return mutations.size();
  }

  @Override
  public void clear() {
    mutations.clear();
    accessRows.clear();
    recordBytes = 0;
  }
}
