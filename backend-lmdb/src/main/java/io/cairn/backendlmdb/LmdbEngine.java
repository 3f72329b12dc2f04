// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.environment.InvariantViolation;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Pins;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/**
 * An environment with a database per table.
 *
 * <p>Views never wait for commits, nor commits for views: a view reads pages that no later commit
 * touches. Replaced pages are reused once no older view is open; until then the file grows.
 */
final class LmdbEngine implements StorageEngine {
  private static final String CLOSED = "the engine is closed";

  private final LmdbEnvironment environment;
  private final Pins pins = new Pins(this::free);

  /** Held by commit, barrier and close: close waits for them (S11). */
  private final ReentrantLock writing = new ReentrantLock();

  /**
   * The reason why all work is refused, or null. Written under {@link #writing}, read by any
   * thread.
   */
  private volatile @Nullable String refusal;

  private LmdbEngine(LmdbEnvironment environment) {
    this.environment = environment;
  }

  static LmdbEngine open(StorageOptions options, long mapBytesWanted) {
    return new LmdbEngine(
        LmdbEnvironment.open(options.directory(), options.tables(), mapBytesWanted));
  }

  @Override
  public StorageView view() {
    pin();
    try {
      return new LmdbView(this);
    } catch (RuntimeException | Error e) {
      unpin();
      throw e;
    }
  }

  @Override
  public void commit(List<Mutation> mutations) {
    writing.lock();
    try {
      requireUsable();
      boolean written = false;
      try (Txn<MemorySegment> txn = environment.begin()) {
        LmdbWriter writer = new LmdbWriter(this, txn);
        for (Mutation mutation : mutations) {
          writer.apply(mutation);
        }
        txn.commit();
        written = true;
      } catch (LmdbNativeException e) {
        throw LmdbFailures.of(e, "commit", directory());
      } finally {
        if (!written) {
          refusal = "an earlier commit failed; reopen the engine";
        }
      }
    } finally {
      writing.unlock();
    }
  }

  /** Every commit has been synced when it returns. */
  @Override
  public void barrier() {
    writing.lock();
    try {
      requireUsable();
    } finally {
      writing.unlock();
    }
  }

  @Override
  public StorageSize size() {
    pin();
    try {
      return environment.size();
    } finally {
      unpin();
    }
  }

  /** Does nothing: the file keeps its size, and later commits reuse its free pages. */
  @Override
  public void reclaim() {
    requireUsable();
  }

  @Override
  public void close() {
    writing.lock();
    try {
      if (CLOSED.equals(refusal)) {
        return;
      }
      refusal = CLOSED;

    } finally {
      writing.unlock();
    }
    unpin();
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
    pins.unpin();
  }

  private void pin() {
    requireUsable();
    if (!pins.pin()) {
      throw new StorageException.Refused(CLOSED);
    }
  }

  private void requireUsable() {
    String why = refusal;
    if (why != null) {
      throw new StorageException.Refused(why);
    }
  }

  /** Runs once, when the engine is closed and no view is left. */
  private void free() {
    environment.close();
  }
}
