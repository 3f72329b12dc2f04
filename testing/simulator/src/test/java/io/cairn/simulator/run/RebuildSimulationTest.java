// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Scale;
import io.cairn.simulator.RunSeeds;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.parts.Knobs;
import io.cairn.simulator.parts.Parts;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Storage engines are damaged and deleted, and members rebuild them. */
final class RebuildSimulationTest {
  /** One seed, unless {@code cairn.seed} or {@code cairn.seeds} asks for others. */
  static Stream<Long> seeds() {
    boolean asked =
        System.getProperty("cairn.seed") != null || System.getProperty("cairn.seeds") != null;
    return asked ? RunSeeds.with(0) : Stream.of(3L);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void invariantsHoldUnderOtherFaults(long seed) {
    Plan plan =
        Swarm.withSpoiledEngines(
            Swarm.shortPlan(seed, 3 + Math.floorMod(seed, 3)), new SplitMixRng(seed));

    assertThat(Simulation.run(plan, Parts.ofCairn()).violations()).isEmpty();
  }

  @Test
  @Tag("soak")
  void damagedAndDeletedEnginesAreRebuilt() {
    List<Fault.Timed> faults = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      long at = 2_000 + 5_000L * i;
      long member = 1L + i % 3;
      if (i % 2 == 1) {
        faults.add(new Fault.Timed(at, new Fault.Crash(member, true)));
      }
      faults.add(new Fault.Timed(at + 10, new Fault.Spoil(member, 999 - 100 * i)));
      faults.add(new Fault.Timed(at + 20, new Fault.Restart(member)));
    }
    Knobs knobs =
        new Knobs(
                50, 500, 0, 10, 2_000, 4, 0, 10, 2_000, 30, 20_000, 5_000, 1_000, 3_000, 0, 1 << 19,
                1 << 16, 0)
            .withShortLog();
    Mix mix =
        new Mix(
            EnumSet.of(Mix.Kind.PUT, Mix.Kind.RANGE, Mix.Kind.LEASE),
            12,
            10_000,
            Mix.LEASE_SECONDS);

    // A fault is left out while an earlier repair lasts, so several seeds count together.
    Map<String, Long> reached = new HashMap<>();
    for (long seed = 1; seed <= 5; seed++) {
      Outcome outcome =
          Simulation.run(
              new Plan(seed, 3, 2, 1, 0, false, 32_000, knobs, Scale.FULL, mix, faults),
              Parts.ofCairn());
      assertThat(outcome.violations()).isEmpty();
      outcome.reached().forEach((event, count) -> reached.merge(event, count, Long::sum));
    }

    assertThat(reached)
        .containsKeys(
            "records damaged",
            "engines deleted",
            "log: the scrub has found damage in the storage engine");
    // Damage to a replacement engine before it serves ends in one finished repair, not two.
    assertThat(reached.get("log: this member has repaired itself"))
        .isGreaterThanOrEqualTo(5 * 5)
        .isEqualTo(
            reached.getOrDefault("records damaged", 0L)
                + reached.getOrDefault("engines deleted", 0L)
                - reached.getOrDefault("replacement engines spoiled", 0L));
  }
}
