// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.health;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.cli.health.RolloutCheck.Pod;
import io.cairn.cli.health.RolloutCheck.State;
import io.cairn.operations.ToolException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is a pod: ready, down or silent. */
final class RolloutCheckTest {
  @ParameterizedTest
  @CsvSource({
    "RRR, 3, 3",
    "RRD, 3, 3",
    "RRS, 3, 3",
    "DDD, 3, 3",
    "RDD, 1, 1",
    "RRRDD, 3, 5",
    "DRRRR, 5, 5"
  })
  void harmlessRolloutPasses(String pods, int members, int replicas) throws ToolException {
    judge(pods, members, replicas);
  }

  @ParameterizedTest
  @CsvSource({
    "DRR, 3, 3, [0]",
    "RSR, 3, 3, [1]",
    "DRDRR, 5, 5, '[0, 2]'",
    "RRR, 3, 1, replicas=1",
    "RRRDD, 5, 3, replicas=3",
    "SSS, 3, 3, --no-hooks"
  })
  void rolloutThatCouldCostTheMajorityIsRefused(
      String pods, int members, int replicas, String named) {
    assertThatThrownBy(() -> judge(pods, members, replicas)).hasMessageContaining(named);
  }

  private static void judge(String pods, int members, int replicas) throws ToolException {
    RolloutCheck.judge(
        pods.chars()
            .mapToObj(letter ->
                letter == 'R'
                    ? new Pod(State.READY, members)
                    : new Pod(letter == 'D' ? State.DOWN : State.SILENT, 0))
            .toList(),
        replicas);
  }
}
