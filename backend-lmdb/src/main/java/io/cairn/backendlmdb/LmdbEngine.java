// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.environment.InvariantViolation;
import io.cairn.spi.storage.EngineLifecycle;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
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

  private LmdbEngine(LmdbEnvironment environment) {
    this.environment = environment;
    this.lifecycle = new EngineLifecycle(environment::close);
  }

  static LmdbEngine open(StorageOptions options, long mapBytesWanted) {
    return new LmdbEngine(
        LmdbEnvironment.open(options.directory(), options.tables(), mapBytesWanted));
  }

  @Override
  public StorageView view() {
    return lifecycle.view(() -> new LmdbView(this));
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

  /** Does nothing: the file keeps its size, and later commits reuse its free pages. */
  @Override
  public void reclaim() {
    lifecycle.requireUsable();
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

  void unpin() {
    lifecycle.unpin();
  }
}
