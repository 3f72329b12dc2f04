// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs whole clusters in which some links are slow. */
@Tag("soak")
final class SlowLinksTest {
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void leaderIsReplacedOnlyIfItHoldsUpAMajority(long seed) {
    Plan plan = Swarm.shortPlan(seed, 2 + Math.floorMod(seed, 4));

    Outcome outcome = Simulation.run(Swarm.withSlowLinks(plan, new SplitMixRng(seed)));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached()).containsKey("slow links");
  }
}
