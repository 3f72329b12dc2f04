// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs whole clusters in which one member at a time is sick. */
@Tag("soak")
final class SickMembersTest {
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyMemberRespondsOrRefusesInTime(long seed) {
    Plan plan = Swarm.shortPlan(seed, seed % 3 == 0 ? 5 : 3);

    Outcome outcome = Simulation.run(Swarm.withSickMembers(plan, new SplitMixRng(seed)));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached()).containsKey("sick members");
  }
}
