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
 * <p>A record stays in the recent log until the engine reads the record's mutation from this list.
 * Only then is the record copied and prefixed with its checksum. Copying in advance would create
 * megabytes of young objects. Every garbage collection during the commit would move them while the
 * process is paused.
 */
@OnLane("owner")
final class CommitBatch extends AbstractList<Mutation> implements RandomAccess {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  private final List<Supplier<Mutation>> mutations = new ArrayList<>();
  private long recordBytes;

  /** The position of each row of {@link Tables#AUTH} that has been put since the last deletion. */
  private final Map<Bytes, Integer> accessRows = new TreeMap<>();

  /** Appends the put of a record, whose bytes must not change. */
  void addRecord(long main, int sub, boolean isTombstone, Bytes record) {
    // Capture the array and its bounds instead of the slice, so that only one object per record is
    // retained.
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

  /** The size of the keys and values of the records, as they are stored. */
  long recordBytes() {
    return recordBytes;
  }

  /**
   * Adds a mutation. A row of a user or role replaces its earlier version in this batch, because
   * one role can take megabytes.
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
