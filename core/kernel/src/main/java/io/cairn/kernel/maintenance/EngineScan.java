// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageView;

/**
 * Reads a large part of a view in steps. Between steps, other scans can run, and the scan can stop
 * if its caller has disconnected.
 *
 * @param <R> the result
 */
@OnLane("background")
interface EngineScan<R> extends AutoCloseable {
  /** Starts a scan of a view. The caller is responsible for closing the view. */
  @FunctionalInterface
  interface Opener<R> {
    /**
     * Opens the scan. Throws {@link io.cairn.spi.store.StoreException} if the view cannot serve the
     * request.
     */
    EngineScan<R> open(StorageView view);
  }

  /** The outcome of one call to {@link EngineScan#step}. */
  sealed interface Progress<R> {
    /** There is more to read. */
    record More<R>() implements Progress<R> {}

    /** The scan is complete. */
    record Done<R>(R result) implements Progress<R> {}
  }

  /** Advances the scan by reading a bounded amount of data. */
  Progress<R> step();

  /** Closes the cursors. */
  @Override
  void close();
}
