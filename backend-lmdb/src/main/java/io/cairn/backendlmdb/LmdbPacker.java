// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Rewrites the rows of sparse pages into full ones. LMDB merges a page only when it is less than a
 * quarter full, and ascending keys never refill the gaps of deleted rows.
 */
final class LmdbPacker {
  private static final int STEP_BYTES = 1 << 20;

  /** A step may write at most this many times the bytes that it frees. */
  private static final int COST_MAX = 64;

  /** A longer value is left in place, so that a step's memory is bounded. */
  private static final int VALUE_BYTES_MAX = 2 << 20;

  private final LmdbEngine engine;
  private final Table table;

  LmdbPacker(LmdbEngine engine, Table table) {
    this.engine = engine;
    this.table = table;
  }

  /** Packs some rows in one transaction. Returns the key at which to go on, or null at the end. */
  @Nullable Bytes step(Bytes from) {
    try (Txn<MemorySegment> txn = engine.environment().begin()) {
      List<Mutation.Put> rows = new ArrayList<>();
      Bytes next;
      long bytes = 0;
      try (Cursor<MemorySegment> cursor = engine.database(table).openCursor(txn)) {
        boolean found =
            from.isEmpty()
                ? cursor.first()
                : cursor.get(SegmentProxy.of(from), GetOp.MDB_SET_RANGE);
        for (; found && bytes < STEP_BYTES; found = cursor.next()) {
          if (cursor.val().byteSize() <= VALUE_BYTES_MAX) {
            rows.add(new Mutation.Put(table, copy(cursor.key()), copy(cursor.val())));
          }
          bytes += cursor.key().byteSize() + cursor.val().byteSize();
        }
        next = found ? copy(cursor.key()) : null;
      }
      long before = usedPages(txn);
      new DenseRewrite(engine, txn, table, rows).run(next == null);
      if ((before - usedPages(txn)) * engine.environment().pageBytes() * COST_MAX > bytes) {
        txn.commit();
      }
      return next;
    }
  }

  private long usedPages(Txn<MemorySegment> txn) {
    return LmdbEnvironment.pages(engine.database(table).stat(txn));
  }

  private static Bytes copy(MemorySegment mapped) {
    return Bytes.of(SegmentProxy.INSTANCE.getBytes(mapped));
  }
}
