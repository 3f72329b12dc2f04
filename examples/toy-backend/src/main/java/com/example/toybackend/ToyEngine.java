// SPDX-License-Identifier: Apache-2.0
package com.example.toybackend;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Keeps all tables in one map. A map is never modified once readers can see it. Instead, a commit
 * modifies a copy and then publishes the copy (S2, S3).
 */
final class ToyEngine implements StorageEngine {
  private final ToyFile file;

  /** Written while holding this engine's monitor, and read by any thread. */
  private volatile NavigableMap<Place, Bytes> entries;

  ToyEngine(StorageOptions options) {
    file = ToyFile.lock(options.directory());
    try {
      entries = file.read(options.tables());
    } catch (RuntimeException e) {
      file.lock().close();
      throw e;
    }
  }

  @Override
  public StorageView view() {
    requireOpen();
    return new ToyView(entries);
  }

  @Override
  public void commit(List<Mutation> batch) {
    attempt(() -> {
      NavigableMap<Place, Bytes> next = new TreeMap<>(entries);
      batch.forEach(mutation -> apply(mutation, mutation.table().name(), next));
      entries = next;
    });
  }

  /** Applies a mutation. Keys and values are copied, because the caller may reuse its arrays. */
  private static void apply(Mutation mutation, String table, NavigableMap<Place, Bytes> next) {
    switch (mutation) {
      case Mutation.Put(var _, Bytes key, Bytes value) -> {
        Place place = new Place(table, Bytes.of(key.toByteArray()));
        next.put(place, Bytes.of(value.toByteArray()));
      }
      case Mutation.Delete(var _, Bytes key) -> next.remove(new Place(table, key));
      case Mutation.DeleteRange(var _, Bytes from, Bytes to) ->
          Place.range(next, table, from, to).clear();
    }
  }

  @Override
  public void barrier() {
    attempt(() -> file.write(entries));
  }

  /**
   * Runs a commit or a barrier. If the work fails, the engine closes, but views that are already
   * open remain usable (S7). {@link #close} waits for the work to finish (S11).
   */
  private synchronized void attempt(Runnable work) {
    requireOpen();
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  @Override
  public StorageSize size() {
    requireOpen();
    long bytes = file.content().toFile().length();
    return new StorageSize(bytes, bytes);
  }

  /** There is nothing to reclaim, because each barrier writes a file without unused space (S10). */
  @Override
  public void reclaim() {
    requireOpen();
  }

  @Override
  public synchronized void close() {
    file.lock().close();
  }

  private void requireOpen() {
    if (!file.lock().isHeld()) {
      throw new StorageException.Refused(
          "the engine is closed, perhaps after a failed commit or barrier");
    }
  }
}
