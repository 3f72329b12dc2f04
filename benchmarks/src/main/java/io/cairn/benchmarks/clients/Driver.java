// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.clients;

import java.util.concurrent.CompletableFuture;

/** The operations that are compared, through a library's public API with its default settings. */
interface Driver extends AutoCloseable {
  CompletableFuture<?> putAsync(String key, String value);

  CompletableFuture<?> getAsync(String key);

  void put(String key, String value);

  void get(String key);

  /** Deletes the keys with a prefix, and returns the store's revision. */
  long clear(String prefix);

  /**
   * Watches with previous values, and calls {@code onEvent} for each event. Returns the action that
   * ends the watch.
   */
  Runnable watch(String prefix, long revision, Runnable onEvent);

  @Override
  void close();
}
