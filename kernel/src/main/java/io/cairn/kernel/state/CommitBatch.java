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
import java.util.RandomAccess;
import java.util.function.Supplier;

/**
 * The mutations of one commit to the engine.
 *
 * <p>A record stays in the recent log until the engine takes its mutation; only then is it copied
 * behind its checksum. Copies that were made in advance would be megabytes of young objects, which
 * every garbage collection during the commit would move while the process stands still.
 */
@OnLane("owner")
final class CommitBatch extends AbstractList<Mutation> implements RandomAccess {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  private final List<Supplier<Mutation>> mutations = new ArrayList<>();
  private long recordBytes;

  /** Appends the put of a record, whose bytes must not change. */
  void addRecord(long main, int sub, boolean isTombstone, Bytes record) {
    // One object per record.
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

  /** The keys and values of the records, as they are stored. */
  long recordBytes() {
    return recordBytes;
  }

  @Override
  public boolean add(Mutation mutation) {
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
    recordBytes = 0;
  }
}
