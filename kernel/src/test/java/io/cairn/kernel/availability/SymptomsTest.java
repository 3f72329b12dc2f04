// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.request.Availability.Obstacle.ISOLATED;
import static io.cairn.kernel.request.Availability.Obstacle.LAGGING;
import static io.cairn.kernel.request.Availability.Obstacle.NONE;
import static io.cairn.kernel.request.Availability.Obstacle.STALLED_DISK;
import static io.cairn.kernel.request.Availability.Obstacle.STUCK;
import static io.cairn.kernel.request.Availability.Obstacle.UNREACHABLE_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.availability.Symptoms.Peers;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Availability.Obstacle;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class SymptomsTest {
  private static final Peers SILENT = new Peers(false, 0);
  private static final Peers SERVING = new Peers(true, 99);
  private static final Peers FAILING = new Peers(true, 0);

  record Row(String situation, Obstacle before, Symptoms symptoms, Obstacle expected) {}

  static final List<Row> ROWS =
      List.of(
          new Row("a short silence", NONE, waiting(9, 9, 7, SILENT), NONE),
          new Row("cut off", NONE, waiting(10, 10, 8, SILENT), ISOLATED),
          new Row("unheard, but still applying", NONE, waiting(12, 0, 10, SILENT), ISOLATED),
          new Row("stuck alone", NONE, waiting(10, 10, 0, SERVING), STUCK),
          new Row("an election", NONE, waiting(99, 99, 97, FAILING), NONE),
          new Row("a peer knows the winner", NONE, waiting(18, 18, 16, new Peers(true, 3)), NONE),
          new Row("stuck while others elect", STUCK, waiting(50, 50, 0, FAILING), STUCK),
          new Row("a long command", NONE, waiting(999, 0, 0, FAILING), NONE),
          new Row("the same with a shared log, alone", NONE, waiting(999, 0, 0, SILENT), NONE),
          new Row("a peer finishes it first", NONE, waiting(999, 0, 0, new Peers(true, 30)), NONE),
          new Row("a burst of load", NONE, waiting(30, 0, 0, SERVING), NONE),
          new Row("a lasting lag", NONE, waiting(31, 0, 0, SERVING), LAGGING),
          new Row("catching up", ISOLATED, waiting(5, 0, 0, SERVING), LAGGING),
          new Row("caught up", LAGGING, waiting(4, 0, 0, SERVING), NONE),
          new Row("no peer is better", LAGGING, waiting(50, 0, 0, FAILING), NONE),
          new Row("a slow sync", NONE, unlogged(14, SERVING), NONE),
          new Row("one disk stalls", NONE, unlogged(15, SERVING), STALLED_DISK),
          new Row("its leadership moves", STALLED_DISK, unlogged(50, FAILING), STALLED_DISK),
          new Row("all disks stall", NONE, unlogged(50, FAILING), NONE),
          new Row(
              "only a shared log responds", NONE, waiting(0, 0, 10, SILENT), UNREACHABLE_LEADER));

  @ParameterizedTest
  @FieldSource("ROWS")
  void obstacleFollowsFromTheSymptoms(Row row) {
    assertThat(row.symptoms().decide(new Availability(row.before(), false, true)).obstacle())
        .isEqualTo(row.expected());
  }

  @Test
  void stuckMemberForwardsRenewalsWhileItReachesTheLeader() {
    assertThat(waiting(60, 60, 4, SERVING).decide(Availability.FULL))
        .isEqualTo(new Availability(STUCK, false, true));
    assertThat(waiting(60, 60, 5, SERVING).decide(Availability.FULL))
        .isEqualTo(new Availability(STUCK, false, false));
  }

  @Test
  void leaderIsLackingAfterThreeElectionTimeouts() {
    assertThat(new Symptoms(0, 0, 0, 0, 0, 29, SILENT).decide(Availability.FULL).lacksLeader())
        .isFalse();
    assertThat(new Symptoms(0, 0, 0, 0, 0, 30, SILENT).decide(Availability.FULL).lacksLeader())
        .isTrue();
  }

  private static Symptoms waiting(long waited, long idle, long unreached, Peers peers) {
    return new Symptoms(waited, waited, idle, 0, unreached, 0, peers);
  }

  private static Symptoms unlogged(long ticks, Peers peers) {
    return new Symptoms(0, 1, 0, ticks, 0, 0, peers);
  }
}
