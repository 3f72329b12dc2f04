// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.spi.environment.OnLane;

/**
 * An optional interface for a {@link io.cairn.spi.consensus.Consensus} that wraps Cairn's Raft
 * core. With this interface, the simulator can check invariants I2, I3, I6 and I14 and obligations
 * O1 to O3. The simulator can then also wipe or roll back directories. Without this interface, only
 * externally visible behavior is checked.
 */
@OnLane("simulation")
public interface CoreInside {
  /**
   * Registers an observer of the Raft core. This method is called at most once, before {@code
   * start}.
   */
  void observe(CoreObserver observer);
}
