// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.ViewLifecycle;
import io.cairn.spi.store.Bytes;
import java.sql.SQLException;
import java.util.List;

/**
 * A view backed by a read transaction. While the view is open, SQLite cannot reuse its write-ahead
 * log from the beginning.
 */
final class SqliteView implements StorageView {
  private final SqliteEngine engine;
  private final Session session;
  private final ViewLifecycle lifecycle = new ViewLifecycle(this::release);

  /** Creates a view, which takes ownership of one pin (counted reference) on the engine. */
  SqliteView(SqliteEngine engine) throws SQLException {
    this.engine = engine;
    session = engine.readers().begin();
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    lifecycle.pin();
    try {
      engine.requireKnown(table);
      new SqliteLookup(session, table).get(keys, found);
    } catch (SQLException e) {
      throw failure(table, e);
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
    engine.requireKnown(table);
    return lifecycle.cursor(() -> new SqliteCursor(this, table, from, to, reverse));
  }

  Session session() {
    return session;
  }

  StorageException failure(Table table, SQLException e) {
    return SqliteFailures.of("read table '" + table.name() + "'", engine.directory(), e);
  }

  @Override
  public void close() {
    lifecycle.close();
  }

  ViewLifecycle lifecycle() {
    return lifecycle;
  }

  /** Runs once, after the view has been closed and its last read has finished. */
  private void release() {
    try {
      engine.readers().end(session);
    } catch (SQLException e) {
      throw SqliteFailures.of("close a view", engine.directory(), e);
    } finally {
      engine.closed(this);
    }
  }
}
