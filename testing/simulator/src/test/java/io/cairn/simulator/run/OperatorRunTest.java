// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.simulator.RunSeeds;
import io.cairn.simulator.operator.Incident;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The guarantees of recovery hold whatever the operator meets. */
final class OperatorRunTest {
  static Stream<Long> seeds() {
    return RunSeeds.with(2);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void guaranteesHold(long seed) {
    Outcome outcome = Simulation.run(OperatorRun.plan(seed));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached()).containsKey("times selected");
  }

  @Test
  @Tag("soak")
  void everyIncidentIsSurvived() {
    Set<String> reached = new TreeSet<>();
    for (long seed = 3; seed <= 24; seed++) {
      Outcome outcome = Simulation.run(OperatorRun.plan(seed));
      assertThat(outcome.violations()).as("seed %d", seed).isEmpty();
      reached.addAll(outcome.reached().keySet());
    }

    assertThat(reached)
        .containsAll(Stream.of(Incident.values()).map(each -> "incident " + each).toList());
  }

  @Test
  void scheduleRepeatsItsRun() {
    Plan plan = OperatorRun.plan(1);

    assertThat(Simulation.run(Plan.parse(plan.format())).hash())
        .isEqualTo(Simulation.run(plan).hash());
  }
}
