// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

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
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.lmdbjava.Dbi;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/**
 * An engine on one LMDB environment, with one LMDB database per table.
 *
 * <p>Views and commits never wait for each other, because a view reads pages that no later commit
 * touches. Replaced pages are reused once no older view is open; until then the file grows.
 */
final class LmdbEngine implements StorageEngine {
  private final LmdbEnvironment environment;
  private final EngineLifecycle lifecycle;
  private final PackingGuard guard;

  private LmdbEngine(LmdbEnvironment environment) {
    this.environment = environment;
    this.lifecycle = new EngineLifecycle(environment::close);
    this.guard = new PackingGuard(environment.directory(), System::nanoTime);
  }

  static LmdbEngine open(StorageOptions options, long mapBytesWanted) {
    return new LmdbEngine(
        LmdbEnvironment.open(options.directory(), options.tables(), mapBytesWanted));
  }

  @Override
  public StorageView view() {
    StorageView view = lifecycle.view(() -> new LmdbView(this));
    guard.opened(view);
    return view;
  }

  @Override
  public void commit(List<Mutation> mutations) {
    lifecycle.write("commit", () -> apply(mutations));
  }

  private void apply(List<Mutation> mutations) {
    try (Txn<MemorySegment> txn = environment.begin()) {
      LmdbWriter writer = new LmdbWriter(this, txn);
      for (Mutation mutation : mutations) {
        writer.apply(mutation);
      }
      txn.commit();
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(e, "commit", directory());
    }
  }

  /** Does nothing, because every commit is synced before it returns. */
  @Override
  public void barrier() {
    lifecycle.write("barrier", () -> {});
  }

  @Override
  public StorageSize size() {
    lifecycle.pin();
    try {
      return environment.size();
    } finally {
      lifecycle.unpin();
    }
  }

  /** Packs sparse pages. The file keeps its size, and later commits reuse its free pages. */
  @Override
  public void reclaim() {
    lifecycle.pin();
    try {
      guard.begin();
      environment.databases().keySet().forEach(this::pack);
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(e, "reclaim space", directory());
    } finally {
      lifecycle.unpin();
    }
  }

  private void pack(Table table) {
    Bytes last;
    try (StorageView view = view();
        Cursor cursor = view.scanReverse(table, Bytes.EMPTY, Bytes.EMPTY)) {
      last = cursor.next() ? cursor.key() : Bytes.EMPTY;
    }
    LmdbPacker packer = new LmdbPacker(this, table);
    // Newer rows are left out, because commits could add them faster than they are packed.
    for (Bytes from = Bytes.EMPTY; from != null && from.compareTo(last) < 0 && admitsStep(); ) {
      lifecycle.lock();
      try {
        from = packer.step(from);
      } finally {
        lifecycle.unlock();
      }
    }
  }

  private boolean admitsStep() {
    return guard.admitsStep(size().allocatedBytes(), directory().toFile().getUsableSpace());
  }

  @Override
  public void stopReclaiming() {
    guard.stop();
  }

  @Override
  public void close() {
    lifecycle.close(() -> {});
  }

  LmdbEnvironment environment() {
    return environment;
  }

  Path directory() {
    return environment.directory();
  }

  Dbi<MemorySegment> database(Table table) {
    Dbi<MemorySegment> database = environment.databases().get(table);
    if (database == null) {
      throw new InvariantViolation(
          "table '" + table.name() + "' was not declared when the engine was opened");
    }
    return database;
  }

  void closed(StorageView view) {
    guard.released(view);
    lifecycle.unpin();
  }
}
