// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.simulator.check.Violation;
import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.run.Outcome;
import io.cairn.simulator.run.Simulation;
import io.cairn.simulator.run.Swarm;
import java.util.EnumSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whole clusters on a simulated database uphold their guarantees, and planted bugs in the journal
 * are found. {@code -Dcairn.postgres.seeds=n} runs more seeds.
 */
@Tag("slow")
final class PostgresSimulationTest {
  private static final int SEEDS_FOR_A_BUG = 40;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("cairn.postgres.seeds", 2));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void promisesHold(long seed) {
    Outcome outcome = run(seed, new SimulatedPostgres());

    assertThat(outcome.violations()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "NO_FENCE, is in entries",
    "READS_DO_NOT_WRITE, lacks entries that this member has seen",
    "WARNINGS_ARE_IGNORED, lacks entries that this member has seen"
  })
  void plantedBugIsFound(SimulatedDatabase.Bug bug, String symptom) {
    SimulatedPostgres faulty = new SimulatedPostgres(EnumSet.of(bug));

    Stream<Violation> found =
        LongStream.rangeClosed(1, SEEDS_FOR_A_BUG)
            .boxed()
            .flatMap(seed -> run(seed, faulty).violations().stream());

    assertThat(found.anyMatch(violation -> violation.toString().contains(symptom))).isTrue();
  }

  private static Outcome run(long seed, SimulatedPostgres engine) {
    return Simulation.run(Swarm.shortPlan(seed, 3), Parts.ofCairn().withConsensus(engine));
  }
}
