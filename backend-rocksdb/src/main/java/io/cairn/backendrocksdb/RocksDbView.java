// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.ViewLifecycle;
import io.cairn.spi.store.Bytes;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A view backed by a RocksDB snapshot. The files and buffers that the snapshot needs are retained
 * while it is open.
 */
final class RocksDbView implements StorageView {
  private final RocksDbEngine engine;
  private final RocksDB database;
  private final Snapshot snapshot;
  private final ReadOptions reads;
  private final ViewLifecycle lifecycle = new ViewLifecycle(this::free);

  /** Creates a view, which takes ownership of one pin (counted reference) on the engine. */
  RocksDbView(RocksDbEngine engine, RocksDB database) {
    this.engine = engine;
    this.database = database;
    snapshot = database.getSnapshot();
    reads = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    lifecycle.pin();
    try {
      new RocksDbLookup(database, engine.family(table), reads).get(keys, found);
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("read table '" + table.name() + "'", engine.directory(), e);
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
        () -> new RocksDbCursor(this, engine.family(table), table, from, to, reverse));
  }

  @Override
  public void close() {
    lifecycle.close();
  }

  RocksDbEngine engine() {
    return engine;
  }

  RocksDB database() {
    return database;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  ViewLifecycle lifecycle() {
    return lifecycle;
  }

  /** Runs once, after the view has been closed and its last read has finished. */
  private void free() {
    reads.close();
    database.releaseSnapshot(snapshot);
    engine.unpin();
  }
}
