// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;

/**
 * The storage engines on one simulated disk, each in its own directory. Their data outlives the
 * member's process. Only one process uses the disk at a time.
 */
@OnLane("simulation")
public interface Engines {
  /**
   * Opens the engine in {@code directory} on behalf of the running process. Creates a new engine if
   * the directory is empty.
   *
   * @return the engine. If the process does not close it, {@link #processDied} releases it
   * @throws StorageException if the backend fails to open the engine
   */
  StorageEngine open(String directory);

  /** Empties a directory. Everything in the directory must be closed. */
  void clear(String directory);

  /**
   * Simulates a crash of the process: every directory keeps the content that a crash would leave.
   * Open engines must not be used afterwards, except to close them. All resources except memory are
   * released.
   *
   * @param rng chooses among the outcomes that the storage contract allows
   * @return how many engines are known to have lost commits
   */
  int processDied(Rng rng);

  /** Copies the engines in their current state, for use on another disk. */
  Engines copy();
}
