// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Deletes adjacent rows, and inserts them again so that they fill their pages.
 *
 * <p>LMDB's append mode works only at the end of a table. Elsewhere LMDB splits a full page in
 * half, or before its last row if the new one follows that. Placeholders steer these splits. They
 * use the keys of rows that are still to be inserted, so they affect only the layout.
 */
final class DenseRewrite {
  private final Table table;
  private final List<Mutation.Put> rows;
  private final LmdbWriter writer;
  private final Cursor<MemorySegment> cursor;
  private final int pageBytes;

  /** The cursors are closed with {@code txn}. */
  DenseRewrite(LmdbEngine engine, Txn<MemorySegment> txn, Table table, List<Mutation.Put> rows) {
    this.table = table;
    this.rows = rows;
    this.writer = new LmdbWriter(engine, txn);
    this.cursor = engine.database(table).openCursor(txn);
    this.pageBytes = engine.environment().pageBytes();
  }

  void run(boolean endsTable) {
    for (int i = 0; i < rows.size(); i++) {
      delete(i);
    }
    int last = rows.size() - 1;
    for (int i = 0; i <= last; i++) {
      Bytes value = rows.get(i).value();
      if (!endsTable && i + 1 < last - 2) {
        // If the value does not fit, the split moves only this row's empty placeholder.
        put(i + 1, value.length() < pageBytes / 2 ? value : Bytes.EMPTY);
        put(i + 1, Bytes.EMPTY);
        if (!endsPage(i + 1)) {
          beginPageBefore(last);
        }
      }
      put(i, value);
    }
  }

  /** Moves the later keys away, with three placeholders that cannot share a page. */
  private void beginPageBefore(int row) {
    Bytes placeholder = Bytes.of(new byte[pageBytes * 2 / 5]);
    for (int i = row - 2; i <= row; i++) {
      put(i, placeholder);
    }
    delete(row - 2);
    delete(row - 1);
  }

  /** Pages of a write transaction are not aligned, so only the distance of two keys can tell. */
  private boolean endsPage(int row) {
    var _ = cursor.get(SegmentProxy.of(rows.get(row).key()), GetOp.MDB_SET_KEY);
    long address = cursor.key().address();
    if (!cursor.next()) {
      return true;
    }
    // A page fills downward, and the row is its newest.
    long distance = cursor.key().address() - address;
    return distance < 0 || distance >= pageBytes;
  }

  private void put(int row, Bytes value) {
    writer.apply(new Mutation.Put(table, rows.get(row).key(), value));
  }

  private void delete(int row) {
    writer.apply(new Mutation.Delete(table, rows.get(row).key()));
  }
}
