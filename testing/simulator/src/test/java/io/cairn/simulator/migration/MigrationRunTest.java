// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.Seeds;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class MigrationRunTest {
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  @Tag("slow")
  void seedRepeatsItsRun(long seed) {
    assertThat(passed(seed).transcript).isEqualTo(MigrationRun.of(seed).transcript);
  }

  @Test
  @Tag("soak")
  void everyEndingIsSurvived() {
    Set<String> missing =
        new TreeSet<>(
            Set.of(
                "switched",
                "switched back",
                "known URLs refused",
                "source lost",
                "unfit target refused",
                "late request"));
    for (long seed = 1; seed <= 8 || (seed <= 100 && !missing.isEmpty()); seed++) {
      missing.removeAll(passed(seed).reached.counts().keySet());
    }

    assertThat(missing).isEmpty();
  }

  @Test
  @Tag("soak")
  void alarmThatOutlivesAKilledSwitchCanBeDisarmed() {
    assertThat(passed(1, MigrationRun.withLateAlarm(1)).reached.counts()).containsKey("late alarm");
  }

  @Test
  @Tag("soak")
  void freshSeedsPass() {
    long first = Seeds.baseOfThisRun();
    long switches =
        LongStream.range(0, 1_000)
            .filter(i -> passed(first + i).reached.counts().containsKey("switched"))
            .count();

    assertThat(switches).as("a tool that refuses everything would pass too").isGreaterThan(500);
  }

  private static World passed(long seed) {
    return passed(seed, MigrationRun.of(seed));
  }

  private static World passed(long seed, World world) {
    assertThat(world.violations)
        .as(() -> String.join("\n", world.transcript) + "\n-Dcairn.seed=" + seed)
        .isEmpty();
    return world;
  }
}
