// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.spi.environment.OnLane;

/** The consensus engine of simulated members. */
@OnLane("simulation")
@FunctionalInterface
public interface ConsensusPart {
  /**
   * Returns the fixture that recreates a member from its disk whenever the member starts. The
   * consensus engine may use {@code knobs} instead of its default sizes, to provoke situations that
   * are otherwise rare. The timing settings are also passed in each member's options.
   */
  ConsensusFixture of(Knobs knobs);
}
