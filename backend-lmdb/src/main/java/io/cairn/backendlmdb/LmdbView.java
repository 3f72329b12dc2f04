// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.ViewLifecycle;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;
import org.lmdbjava.TxnFlags;

/**
 * A view backed by an LMDB read transaction. While the transaction is open, LMDB cannot reuse the
 * pages that are visible to it.
 *
 * <p>Reads do not modify the transaction, so any number of threads may read concurrently. However,
 * only one thread at a time may open a cursor, because the first use of a table does modify the
 * transaction.
 */
final class LmdbView implements StorageView {
  private final LmdbEngine engine;
  private final Txn<MemorySegment> txn;
  private final ViewLifecycle lifecycle = new ViewLifecycle(this::free);

  /** Held while a cursor is being opened. It is never held together with another lock. */
  private final Object opening = new Object();

  /** Creates a view, which takes ownership of one pin (counted reference) on the engine. */
  LmdbView(LmdbEngine engine) {
    this.engine = engine;
    txn = engine.environment().begin(TxnFlags.MDB_RDONLY_TXN);
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    lifecycle.pin();
    try (var cursor = openCursor(table)) {
      int position = 0;
      for (Bytes key : keys) {
        // LMDB searches the cursor's current page first, which is fast for ascending keys.
        if (cursor.get(SegmentProxy.of(key), GetOp.MDB_SET)) {
          found.value(position, Bytes.of(cursor.val().toArray(ValueLayout.JAVA_BYTE)));
        }
        position++;
      }
    } catch (LmdbNativeException e) {
      throw failure(e, table);
    } finally {
      lifecycle.unpin();
    }
  }

  @Override
  public Cursor scan(Table table, Bytes from, Bytes to) {
    return cursor(table, from, to, false);
  }

  @Override
  public Cursor scanReverse(Table table, Bytes from, Bytes to) {
    return cursor(table, from, to, true);
  }

  private Cursor cursor(Table table, Bytes from, Bytes to, boolean reverse) {
    return lifecycle.cursor(
        () -> new LmdbCursor(this, openCursor(table), table, from, to, reverse));
  }

  private org.lmdbjava.Cursor<MemorySegment> openCursor(Table table) {
    synchronized (opening) {
      try {
        return engine.database(table).openCursor(txn);
      } catch (LmdbNativeException e) {
        throw failure(e, table);
      }
    }
  }

  StorageException failure(LmdbNativeException cause, Table table) {
    return LmdbFailures.of(cause, "read table '" + table.name() + "'", engine.directory());
  }

  @Override
  public void close() {
    lifecycle.close();
  }

  ViewLifecycle lifecycle() {
    return lifecycle;
  }

  /** Runs once, after the view has been closed and its last read has finished. */
  private void free() {
    txn.close();
    engine.closed(this);
  }
}
