// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.spi.environment.OnLane;

/**
 * An optional interface through which a {@link io.cairn.spi.consensus.Consensus} reports the
 * location of its log. The simulator damages the log only if the engine implements this interface.
 */
@OnLane("simulation")
public interface KnownLog {
  /** The directory of the log's files on the member's disk. Every call returns the same value. */
  String logDirectory();
}
