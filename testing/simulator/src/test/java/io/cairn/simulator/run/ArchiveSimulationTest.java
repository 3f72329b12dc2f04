// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.Scale;
import io.cairn.simulator.RunSeeds;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.parts.Knobs;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters under the faults of the simulator write archives that restore exactly. */
final class ArchiveSimulationTest {
  /** One seed, unless {@code cairn.seed} or {@code cairn.seeds} asks for others. */
  static Stream<Long> seeds() {
    boolean asked =
        System.getProperty("cairn.seed") != null || System.getProperty("cairn.seeds") != null;
    return asked ? RunSeeds.with(0) : Stream.of(3L);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void listedRevisionsRestoreExactly(long seed) {
    assertThat(Simulation.runWithArchive(Swarm.plan(seed)).violations()).isEmpty();
  }

  @Test
  @Tag("slow")
  void archiveContinuesAcrossLeadersSnapshotsCompactionsAndExpiries() {
    List<Fault.Timed> absences = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      absences.add(new Fault.Timed(1_000 + 2_000L * i, new Fault.Crash(1 + i % 3, false)));
      absences.add(new Fault.Timed(2_500 + 2_000L * i, new Fault.Restart(1 + i % 3)));
    }
    Knobs knobs =
        new Knobs(
                50, 500, 0, 10, 2_000, 4, 0, 10, 2_000, 30, 20_000, 5_000, 1_000, 3_000, 0, 1 << 19,
                1 << 16, 0)
            .withShortLog();
    Mix mix = new Mix(EnumSet.allOf(Mix.Kind.class), 12, 10_000, Mix.LEASE_SECONDS);

    Outcome outcome =
        Simulation.runWithArchive(
            new Plan(1, 3, 2, 0, 0, true, 20_000, knobs, new Scale(8, 256, 1), mix, absences));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsKeys(
            "leases expired",
            "log: applied snapshot",
            "log: finished scheduled compaction",
            "changes of users and roles");
    assertThat(outcome.reached().get("leaders elected")).isGreaterThan(2);
    assertThat(outcome.reached().get("archived deltas merged")).isPositive();
    assertThat(outcome.reached().get("archived revisions restored")).isGreaterThanOrEqualTo(100);
  }
}
