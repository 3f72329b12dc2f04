// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.spi.environment.OnLane;

/** The consensus engine of simulated members. */
@OnLane("simulation")
@FunctionalInterface
public interface ConsensusPart {
  /**
   * Returns the fixture that creates a member from its disk at each start. An engine may use {@code
   * knobs} to provoke situations that are rare with its default sizes. The timing settings are also
   * passed in each member's options.
   */
  ConsensusFixture of(Knobs knobs);
}
