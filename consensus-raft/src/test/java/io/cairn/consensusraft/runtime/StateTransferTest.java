// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.virtualtime.Scrape;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests snapshots for members that lag too far to catch up from the log (C13 to C15). */
final class StateTransferTest {
  private static final long SEED = 7;

  private final RaftCluster cluster = RaftCluster.withShortLogs(SEED, 3);

  private Member lagging() {
    Member lagging = cluster.follower();
    lagging.kill();
    cluster.writeAndForget(1000);
    return lagging;
  }

  private boolean catchesUp(Member member) {
    return cluster.world.runUntil(
        () -> member.machine().installs > 0 && cluster.converged(), 30_000);
  }

  @Test
  void memberBehindCompactedLogGetsSnapshotUnderLoad() {
    Member lagging = lagging();

    lagging.start();
    for (int i = 0; i < 50; i++) {
      cluster.leader().propose();
      cluster.world.passMillis(20);
    }

    assertThat(catchesUp(lagging)).isTrue();
    assertThat(lagging.machine().applied()).hasSizeGreaterThan(1000);
  }

  @Test
  void transfersAreCountedOnBothSides() {
    Member lagging = lagging();
    Member leader = cluster.leader();
    lagging.start();
    cluster.world.runUntil(() -> lagging.storage.parts.size() > 300, 10_000);
    Map<String, Double> sending = metricsOf(leader);

    assertThat(catchesUp(lagging)).isTrue();
    cluster.world.passMillis(100); // The leader is told.

    String to = "[To, " + Long.toHexString(lagging.id) + "]";
    String from = "[From, " + Long.toHexString(leader.id) + "]";
    assertThat(sending)
        .containsEntry("etcd_network_snapshot_send_inflights_total" + to, 1.0)
        .containsEntry("etcd_network_snapshot_send_success" + to, 0.0);
    assertThat(metricsOf(leader))
        .containsEntry("etcd_network_snapshot_send_inflights_total" + to, 0.0)
        .containsEntry("etcd_network_snapshot_send_success" + to, 1.0)
        .containsEntry("etcd_network_snapshot_send_total_duration_seconds" + to, 1.0);
    assertThat(metricsOf(lagging))
        .containsEntry("etcd_network_snapshot_receive_inflights_total" + from, 0.0)
        .containsEntry("etcd_network_snapshot_receive_success" + from, 1.0)
        .containsEntry("etcd_network_snapshot_receive_failures" + from, 0.0);
  }

  /**
   * Returns the metrics, keyed by name and labels. The value of a histogram is its sample count.
   */
  private static Map<String, Double> metricsOf(Member member) {
    return Scrape.of(member.consensus()).values();
  }

  @Test
  void transferResumesAfterReceiverOrLeaderCrashes() {
    Member lagging = lagging();
    lagging.start();
    cluster.world.runUntil(() -> lagging.storage.parts.size() > 300, 10_000);
    int before = lagging.storage.parts.size();
    lagging.kill();
    cluster.world.passMillis(500);
    lagging.start();
    cluster.world.runUntil(() -> lagging.storage.parts.size() > 600, 30_000);
    int between = lagging.storage.parts.size();
    Member leader = cluster.leader();
    leader.kill();
    cluster.leader();
    leader.start();

    assertThat(before).isGreaterThan(300);
    assertThat(between).isGreaterThan(before);
    assertThat(catchesUp(lagging)).isTrue();
  }

  /** Otherwise the transfer of a state that grows as fast as it is sent would never end. */
  @Test
  void stateGrowingAsFastAsTransferIsSentWithoutPauses() {
    cluster.stateBytesPerSecondMax = 1;
    cluster.members.values().forEach(Member::kill);
    cluster.members.values().forEach(Member::start);
    Member lagging = lagging();
    Member leader = cluster.leader();
    lagging.start();
    cluster.world.passMillis(10_000);
    int unhurried = lagging.storage.parts.size();

    lagging.kill();
    leader.machine().sendsFallBehind = true;
    lagging.start();

    assertThat(unhurried).isLessThan(10);
    assertThat(catchesUp(lagging)).isTrue();
  }

  /**
   * Otherwise the bytes of the unthrottled transfer would lengthen the pauses of the throttled
   * transfer.
   */
  @Test
  void throttledTransferDoesNotPauseForUnthrottledOne() {
    RaftCluster five = RaftCluster.withShortLogs(SEED, 5);
    five.stateBytesPerSecondMax = 10_000;
    five.members.values().forEach(Member::kill);
    five.members.values().forEach(Member::start);
    Member leader = five.leader();
    List<Member> lagging =
        five.members.values().stream().filter(member -> member != leader).limit(2).toList();
    lagging.forEach(Member::kill);
    five.writeAndForget(1000);
    lagging.getFirst().start();
    five.world.runUntil(() -> !lagging.getFirst().storage.parts.isEmpty(), 10_000);

    leader.machine().sendsFallBehind = true;
    lagging.getLast().start();

    assertThat(five.world.runUntil(() -> lagging.getLast().machine().installs > 0, 10_000))
        .isTrue();
    assertThat(five.world.runUntil(five::converged, 30_000)).isTrue();
  }

  /**
   * Otherwise the receiver would accept the new member even after that member's data directory was
   * wiped.
   */
  @Test
  void snapshotCarriesBindingsMadeDuringTransfer() {
    Member lagging = lagging();
    lagging.start();
    cluster.world.runUntil(() -> lagging.storage.parts.size() > 100, 10_000);
    Member joining = cluster.join(9);
    cluster.leader().change(Kind.ADD_LEARNER, 9);

    boolean bound = cluster.world.runUntil(() -> cluster.leader().bound(9) != 0, 10_000);
    int installsThen = lagging.machine().installs;
    boolean caughtUp = catchesUp(lagging);

    assertThat(bound).isTrue();
    assertThat(installsThen).isZero();
    assertThat(caughtUp).isTrue();
    assertThat(lagging.bound(9)).isEqualTo(joining.incarnation);
  }

  @Test
  void snapshotArrivesDespiteLostMessages() {
    Member lagging = lagging();
    cluster.network.lose(2);

    lagging.start();
    cluster.world.runUntil(() -> lagging.machine().installs > 0, 400_000);
    cluster.network.lose(0);

    assertThat(lagging.machine().installs).isPositive();
    assertThat(cluster.world.runUntil(cluster::converged, 10_000)).isTrue();
  }

  @Test
  void newLearnerGetsSnapshotAndIsPromoted() {
    cluster.writeAndForget(500);
    Member joining = cluster.join(9);
    Member leader = cluster.leader();

    leader.change(Kind.ADD_LEARNER, 9);
    boolean caughtUp = catchesUp(joining);
    cluster.leader().change(Kind.PROMOTE, 9);
    boolean votes =
        cluster.world.runUntil(
            () -> joining.consensus().status().configuration().isVoter(9), 10_000);

    assertThat(caughtUp).isTrue();
    assertThat(votes).isTrue();
  }

  /**
   * After a power failure at any step, the member recovers its old state, or the snapshot if the
   * log has recorded it.
   */
  @Test
  void crashBetweenArrivalAndInstallLosesNothing() {
    Member lagging = lagging();
    int atNewPoint = 0;

    for (int micros = 0; micros < 8000; micros += 500) {
      lagging.start();
      lagging.machine().barrier();
      cluster.world.runUntil(() -> lagging.storage.arrived != null, 60_000);
      ClusterMachine.State arrived = lagging.storage.arrived;
      if (arrived == null) {
        break;
      }
      AppliedPoint point = arrived.point();
      cluster.world.passMicros(micros);
      lagging.kill();
      lagging.start();
      atNewPoint += lagging.machine().point().equals(point) ? 1 : 0;
      assertThat(cluster.world.runUntil(cluster::converged, 60_000)).isTrue();
      lagging.kill();
      cluster.writeAndForget(300);
    }

    assertThat(atNewPoint).isPositive();
  }
}
