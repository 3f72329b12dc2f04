// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.simulator.parts.Parts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members lose their logs, and return under new ids. */
final class RejoinSimulationTest {

  @Test
  void twoOfFiveReturnOneAfterTheOther() {
    Outcome outcome =
        run(
            5,
            "at 3000 crash 4 power",
            "at 3000 crash 5 process",
            "at 3010 wipe 4",
            "at 3010 rot 5 500",
            "at 3020 restart 4",
            "at 3020 restart 5");

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsEntry("members that rejoined", 2L)
        .containsKey("log: refused a request to join");
  }

  @Test
  void memberWaitsUntilAMajorityIsBack() {
    Outcome outcome =
        run(
            3,
            "at 3000 crash 2 process",
            "at 3000 crash 3 process",
            "at 3010 wipe 3",
            "at 3020 restart 3");

    assertThat(outcome.violations()).isEmpty();
    // The member returns once the simulation has started member 2 again.
    assertThat(outcome.reached())
        .containsKey("log: this member cannot join its cluster yet, and keeps trying")
        .containsEntry("members that rejoined", 1L);
  }

  @Test
  void olderCopyRejoinsWhileItRebuildsItsEngine() {
    Outcome outcome =
        run(
            3,
            "at 2900 spoil 3 500",
            "at 3000 crash 3 process",
            "at 3010 copy 3",
            "at 3020 restart 3",
            "at 7800 crash 3 process",
            "at 7810 roll-back 3",
            "at 7830 restart 3");

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsKey("log: the storage engine is damaged; restarting to rebuild it")
        .containsEntry("members that rejoined", 1L);
  }

  private static Outcome run(int members, String... faults) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "schedule seed=1",
                "cluster members=" + members + " clients=1 watchers=1 millis=8000",
                "knobs 50 500 65536 10 2000 4 0 10 2000 30 20000 5000 1000 3000 0 524288 65536 0",
                "mix keys=12 think=20000 PUT RANGE",
                "at 0 auto-rejoin"));
    lines.addAll(List.of(faults));
    return Simulation.run(Plan.parse(lines), Parts.ofCairn());
  }
}
