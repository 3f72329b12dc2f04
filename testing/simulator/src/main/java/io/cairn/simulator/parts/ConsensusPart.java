// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.spi.environment.OnLane;

/** The consensus engine of simulated members. */
@OnLane("simulation")
@FunctionalInterface
public interface ConsensusPart {
  /**
   * Returns the fixture that recreates a member from its disk at each start. {@code knobs} contains
   * sizes that provoke rare situations; the consensus engine may use them instead of its defaults.
   * The timing settings are also passed in each member's options.
   */
  ConsensusFixture of(Knobs knobs);
}
