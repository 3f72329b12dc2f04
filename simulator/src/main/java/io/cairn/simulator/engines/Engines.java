// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;

/**
 * The engines on one simulated disk, by directory. They outlive the processes of their member,
 * which run one at a time.
 */
@OnLane("simulation")
public interface Engines {
  /**
   * Opens the engine of a directory for the running process. Creates a new engine if the directory
   * is empty.
   *
   * @return the engine, which the process may close, or leave to {@link #processDied}
   * @throws StorageException if the engine's backend throws it
   */
  StorageEngine open(String folder);

  /** Empties a directory. Everything in the directory must be closed. */
  void clear(String folder);

  /**
   * Simulates a crash of the process: every directory keeps the content that a crash would leave.
   * Open engines must not be used afterwards, except to close them. All resources except memory are
   * released.
   *
   * @param rng chooses among the outcomes that a contract allows
   * @return how many engines are known to have lost commits
   */
  int processDied(Rng rng);

  /** A copy of the engines in their current state, for another disk. */
  Engines copy();
}
