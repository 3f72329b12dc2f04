// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.PackingGuard;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.EngineLifecycle;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A storage engine backed by one SQLite file. Each engine table is stored as one SQL table. */
final class SqliteEngine implements StorageEngine {
  /**
   * The number of pages that {@link #reclaim} moves in one step. Commits are blocked during each
   * step.
   */
  private static final int PAGES_RECLAIMED_AT_ONCE = 64;

  private final SqliteFile file;
  private final List<Table> tables;
  private final Session writing;
  private final SqliteWriter writer;
  private final Readers readers;
  private final Checkpoints checkpoints;
  private final PackingGuard guard;
  private final EngineLifecycle lifecycle = new EngineLifecycle(this::release);

  /**
   * Whether some commits may not be durable yet. It is true at first, because an earlier process
   * may have left unsynced commits. Guarded by the write lock.
   */
  private boolean unsynced = true;

  /** Guarded by the write lock. */
  private long barriers;

  private SqliteEngine(
      SqliteFile file, List<Table> tables, Session writing, Checkpoints checkpoints) {
    this.file = file;
    this.tables = tables;
    this.writing = writing;
    this.checkpoints = checkpoints;
    writer = new SqliteWriter(writing);
    readers = new Readers(file);
    guard = new PackingGuard(file.directory(), System::nanoTime);
  }

  static SqliteEngine open(StorageOptions options) {
    SqliteFile file = SqliteFile.lock(options.directory(), options.memoryBytesMax());
    Session writing = null;
    boolean complete = false;
    try {
      writing = file.openWriter(options.tables());
      Checkpoints checkpoints = new Checkpoints(file.openCheckpointer(), options.directory());
      complete = true;
      return new SqliteEngine(file, options.tables(), writing, checkpoints);
    } catch (SQLException e) {
      throw SqliteFailures.of("open the store", options.directory(), e);
    } catch (IOException e) {
      throw SqliteFailures.of("open the store", options.directory(), e);
    } finally {
      if (!complete) {
        closeUnopened(file, writing);
      }
    }
  }

  private static void closeUnopened(SqliteFile file, @Nullable Session writing) {
    try (file) {
      if (writing != null) {
        writing.close();
      }
    } catch (SQLException e) {
      throw SqliteFailures.of("close the store", file.directory(), e);
    }
  }

  @Override
  public StorageView view() {
    try {
      StorageView view = lifecycle.view(() -> new SqliteView(this));
      guard.opened(view);
      return view;
    } catch (SQLException e) {
      throw SqliteFailures.of("open a view", directory(), e);
    }
  }

  @Override
  public void commit(List<Mutation> mutations) {
    try {
      lifecycle.write(
          "commit",
          () ->
              transact(() -> {
                writer.apply(mutations);
                return true;
              }));
    } catch (SQLException e) {
      throw SqliteFailures.of("commit", directory(), e);
    }
  }

  private interface Transaction {
    /** Returns whether to commit. */
    boolean run() throws SQLException;
  }

  private void transact(Transaction transaction) throws SQLException {
    boolean written = false;
    try {
      checkpoints.requireWorking();
      unsynced = true;
      writing.run("BEGIN IMMEDIATE");
      if (transaction.run()) {
        writing.run("COMMIT");
        checkpoints.committed(writing);
        written = true;
      }
    } finally {
      if (!written) {
        rollBack();
      }
    }
  }

  private void rollBack() {
    writer.forget();
    try {
      writing.run("ROLLBACK");
    } catch (SQLException e) {
      // The original failure has already rolled the transaction back.
      return;
    }
  }

  @Override
  public void barrier() {
    try {
      lifecycle.write("barrier", this::sync);
    } catch (SQLException e) {
      throw SqliteFailures.of("make commits durable", directory(), e);
    }
  }

  /**
   * Makes a small synced commit. That sync also makes all earlier commits in SQLite's log durable.
   */
  private void sync() throws SQLException {
    checkpoints.requireWorking();
    if (unsynced) {
      writing.run("PRAGMA synchronous=FULL");
      writing.runOnce("PRAGMA user_version=" + (int) ++barriers);
      writing.run("PRAGMA synchronous=NORMAL");
      unsynced = false;
    }
  }

  @Override
  public StorageSize size() {
    lifecycle.pin();
    try {
      Session session = readers.begin();
      long inUse;
      try {
        inUse = SqliteFile.usedBytes(session);
      } finally {
        readers.end(session);
      }
      long allocated = file.bytes();
      return new StorageSize(allocated, Math.min(allocated, inUse));
    } catch (SQLException e) {
      throw SqliteFailures.of("determine the size", directory(), e);
    } catch (IOException e) {
      throw SqliteFailures.of("determine the size", directory(), e);
    } finally {
      lifecycle.unpin();
    }
  }

  /**
   * Packs sparse pages. Then shrinks the file a few pages at a time: moves the last pages into free
   * space, and truncates the file.
   */
  @Override
  public void reclaim() {
    lifecycle.pin();
    try {
      emptyLog(); // After a backup, the log may hold the space that the steps need.
      guard.begin();
      for (Table table : tables) {
        pack(table);
      }
      long free = freePages();

      // Reclaim only as many pages as were free at the start. Otherwise concurrent commits could
      // keep freeing pages, and the loop might never finish.
      for (long done = 0; done < free && admitsStep(); done += PAGES_RECLAIMED_AT_ONCE) {
        reclaimSome();
      }
      emptyLog();
    } catch (SQLException e) {
      throw SqliteFailures.of("reclaim space", directory(), e);
    } finally {
      lifecycle.unpin();
    }
  }

  @Override
  public void stopReclaiming() {
    guard.stop();
  }

  private void pack(Table table) throws SQLException {
    SqlitePacker packer;
    try (StorageView view = view();
        Cursor cursor = view.scanReverse(table, Bytes.EMPTY, Bytes.EMPTY)) {
      packer = new SqlitePacker(writing, writer, table, cursor.next() ? cursor.key() : Bytes.EMPTY);
    }
    while (!packer.isDone() && admitsStep()) {
      lifecycle.lock();
      try {
        transact(packer::step);
      } finally {
        lifecycle.unlock();
      }
    }
  }

  private boolean admitsStep() {
    return guard.admitsStep(size().allocatedBytes(), directory().toFile().getUsableSpace());
  }

  private void emptyLog() throws SQLException {
    checkpoints.checkpoint();
    lifecycle.lock();
    try {
      checkpoints.truncate();
    } finally {
      lifecycle.unlock();
    }
  }

  private long freePages() throws SQLException {
    lifecycle.lock();
    try {
      return writing.numbers("PRAGMA freelist_count", 1)[0];
    } finally {
      lifecycle.unlock();
    }
  }

  private void reclaimSome() throws SQLException {
    lifecycle.lock();
    try {
      checkpoints.requireWorking();
      unsynced = true;
      writing.runOnce("PRAGMA incremental_vacuum(" + PAGES_RECLAIMED_AT_ONCE + ")");
      checkpoints.committed(writing);
    } finally {
      lifecycle.unlock();
    }
  }

  @Override
  public void close() {
    try {
      lifecycle.close(() -> {
        checkpoints.close();
        writing.close();
      });
    } catch (SQLException e) {
      throw SqliteFailures.of("close the store", directory(), e);
    }
  }

  Path directory() {
    return file.directory();
  }

  Readers readers() {
    return readers;
  }

  void requireKnown(Table table) {
    if (!tables.contains(table)) {
      throw new InvariantViolation(
          "table '" + table.name() + "' was not declared when the engine was opened");
    }
  }

  void closed(StorageView view) {
    guard.released(view);
    lifecycle.unpin();
  }

  /**
   * Releases the read connections and the file. This method runs once, after the engine and all its
   * views have been closed.
   */
  private void release() {
    try (file) {
      readers.close();
    } catch (SQLException e) {
      throw SqliteFailures.of("close the store", file.directory(), e);
    }
  }
}
