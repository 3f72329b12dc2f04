// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.simulator.RunSeeds;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** See {@link RandomCluster}. */
@Tag("slow")
final class RandomClusterTest {
  /**
   * Regression seeds for members without pre-vote. They cover a candidate that never learns that
   * its term is stale, and unelectable candidates that keep an electable member from campaigning.
   */
  private static final List<Long> SLOW_ELECTIONS = List.of(100007642L, 100083779L, 900098077L);

  static Stream<Long> seeds() {
    return Stream.concat(SLOW_ELECTIONS.stream(), RunSeeds.with(40));
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void invariantsHoldAndTheClusterRecovers(long seed) {
    assertThat(RandomCluster.playSome(seed)).containsKey("leader elected");
  }

  @Test
  @Tag("soak")
  void rareSituationsComeAbout() {
    TreeSet<String> reached = new TreeSet<>();

    for (long seed = 1; seed <= 15; seed++) {
      reached.addAll(RandomCluster.playSome(seed).keySet());
    }

    assertThat(reached)
        .contains(
            "acknowledgement of an earlier term of the same leader",
            "append rejected",
            "change applied",
            "dropped CHANGE_PENDING",
            "dropped LEADER_CHANGED",
            "dropped NOT_LEADER",
            "dropped OVERLOADED",
            "dropped DISPLACED",
            "dropped TERM_START_PENDING",
            "dropped TRANSFERRING",
            "entries read back",
            "entry of an older term committed",
            "leader elected",
            "leadership handed over",
            "log cut off",
            "stale leader notified",
            "proposal applied",
            "read served",
            "snapshot installed");
  }
}
