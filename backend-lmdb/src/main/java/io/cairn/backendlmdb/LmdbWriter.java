// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.Map;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * Applies mutations in one write transaction. The writer has one cursor per table. The cursors are
 * closed with the transaction.
 *
 * <p>Values are copied once, from the heap into the page: LMDB reserves the space and returns its
 * address.
 */
final class LmdbWriter {
  private final LmdbEngine engine;
  private final Txn<MemorySegment> txn;
  private final Map<Table, Cursor<MemorySegment>> cursors = new LinkedHashMap<>();

  LmdbWriter(LmdbEngine engine, Txn<MemorySegment> txn) {
    this.engine = engine;
    this.txn = txn;
  }

  void apply(Mutation mutation) {
    try {
      Cursor<MemorySegment> cursor =
          cursors.computeIfAbsent(
              mutation.table(), table -> engine.database(table).openCursor(txn));
      switch (mutation) {
        case Mutation.Put put -> reserve(cursor, put).copyFrom(SegmentProxy.of(put.value()));
        case Mutation.Delete delete -> {
          if (cursor.get(SegmentProxy.of(delete.key()), GetOp.MDB_SET)) {
            cursor.delete();
          }
        }
        case Mutation.DeleteRange range -> deleteRange(cursor, range);
      }
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(
          e, "change table '" + mutation.table().name() + "'", engine.directory());
    }
  }

  private static MemorySegment reserve(Cursor<MemorySegment> cursor, Mutation.Put put) {
    MemorySegment key = SegmentProxy.of(put.key());
    int length = put.value().length();
    if (put.table().keys() != KeyOrder.ASCENDING) {
      return cursor.reserve(key, length);
    }
    try {
      // Append mode fills leaves completely instead of splitting them in half.
      return cursor.reserve(key, length, PutFlags.MDB_APPEND);
    } catch (Dbi.KeyExistsException e) {
      // The key is not greater than the last key, so it cannot be appended.
      return cursor.reserve(key, length);
    }
  }

  private static void deleteRange(Cursor<MemorySegment> cursor, Mutation.DeleteRange range) {
    MemorySegment to = SegmentProxy.of(range.to());
    boolean found =
        range.from().isEmpty()
            ? cursor.first()
            : cursor.get(SegmentProxy.of(range.from()), GetOp.MDB_SET_RANGE);
    while (found && (range.to().isEmpty() || SegmentProxy.compare(cursor.key(), to) < 0)) {
      cursor.delete();
      // This does not skip an entry, because a deletion leaves the cursor just before the next
      // entry.
      found = cursor.next();
    }
  }
}
