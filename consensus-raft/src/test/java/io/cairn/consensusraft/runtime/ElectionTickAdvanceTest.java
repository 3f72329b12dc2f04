// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.ZeroRng;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd's option {@code --initial-election-tick-advance}. */
final class ElectionTickAdvanceTest {
  /** The skipped ticks, less the time to connect and to campaign. */
  private static final long SAVED_MILLIS = 6L * RaftCluster.HEARTBEAT_MILLIS;

  private static final int TICKS = 10;

  private final VirtualNetwork network = new VirtualNetwork();
  private final VirtualNetwork.Endpoint self = network.endpoint(1);
  private final RaftCore core =
      RaftCore.start(freshMember(1, votersOf(1, 2, 3)), Settings.of(TICKS), new ZeroRng());
  private final ElectionTickAdvance electionTickAdvance =
      new ElectionTickAdvance(core, TICKS, hastening(), self, VirtualLog.SILENT);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void membersStartedTogetherElectSooner(long seed) {
    long unhurried = millisToALeader(new RaftCluster(seed, 3), false);
    long hurried = millisToALeader(new RaftCluster(seed, 3), true);

    assertThat(unhurried).isGreaterThanOrEqualTo(RaftCluster.ELECTION_MILLIS);
    assertThat(hurried).isLessThan(unhurried - SAVED_MILLIS);
  }

  private static long millisToALeader(RaftCluster cluster, boolean hastens) {
    cluster.leader();
    cluster.members.values().forEach(Member::kill);
    cluster.members.values().forEach(member -> member.advancesElectionTicks = hastens);
    long begun = cluster.world.nanos();
    cluster.members.values().forEach(Member::start);
    cluster.leader();
    return (cluster.world.nanos() - begun) / 1_000_000;
  }

  /**
   * The third member is down, so {@code PeerInquiry} takes its full time. The bound allows only for
   * the random part of the timeout, the two remaining ticks, and the votes.
   */
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void unconnectedMemberWaitsForMajority(long seed) {
    for (int i = 0; i < 20; i++) {
      RaftCluster cluster = new RaftCluster(seed + i, 3);
      cluster.leader();
      cluster.members.values().forEach(Member::kill);
      cluster.members.values().forEach(member -> member.advancesElectionTicks = true);
      cluster.member(1).start();
      cluster.world.passMillis(10_000);
      long begun = cluster.world.nanos();
      assertThat(cluster.member(1).logged).noneMatch(line -> line.contains("fast-forward"));

      cluster.member(2).start();
      cluster.leader();

      assertThat(cluster.member(2).logged).anyMatch(line -> line.contains("fast-forward"));
      assertThat(cluster.world.nanos() - begun)
          .isLessThan((RaftCluster.ELECTION_MILLIS + 300) * 1_000_000L);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void returningMemberDoesNotDisturbLeader(long seed) {
    RaftCluster cluster = new RaftCluster(seed, 3);
    Member leader = cluster.leader();
    long term = leader.term();
    Member back = cluster.follower();
    back.kill();
    back.advancesElectionTicks = true;

    back.start();
    cluster.world.passMillis(5_000);

    assertThat(cluster.leader()).isSameAs(leader);
    assertThat(leader.term()).isEqualTo(term);
    assertThat(back.term()).isEqualTo(term);
  }

  private static ConsensusOptions hastening() {
    return new ConsensusOptions(
        7, 1, 1, 1, List.of(), 100, 1000, true, 7000, 1000, 100, 0, false, true);
  }

  /** Passes a tick to the member; returns how many ticks it skipped. */
  private int tick() {
    List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
    electionTickAdvance.tick(inputs);
    var _ = core.step(inputs);
    return inputs.size() - 1;
  }

  /** The shortest timeout is ten ticks, and at most eight of them have passed. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4, 6, 7})
  void twoTicksRemainWheneverMajorityConnects(int before) {
    for (int i = 0; i < before; i++) {
      tick();
    }
    network.endpoint(2);
    network.connectAll();

    int passedOver = tick();
    tick();
    RoleKind afterOne = core.role().kind();
    tick();
    RoleKind afterTwo = core.role().kind();

    assertThat(before + passedOver).isEqualTo(7);
    assertThat(afterOne).isEqualTo(RoleKind.FOLLOWER);
    assertThat(afterTwo).isEqualTo(RoleKind.PRE_CANDIDATE);
  }

  @Test
  void postponedTicksAreSkippedOnlyAfterALeaderCouldBeHeard() {
    electionTickAdvance.postpone();
    network.endpoint(2);
    network.connectAll();
    electionTickAdvance.postpone();
    electionTickAdvance.postpone();

    assertThat(List.of(tick(), tick(), tick(), tick())).containsExactly(7, 0, 2, 0);
  }

  @Test
  void nearlyElapsedTimeoutIsNotShortened() {
    for (int i = 0; i < TICKS - 2; i++) {
      tick();
    }
    network.endpoint(2);
    network.connectAll();

    int passedOver = tick();

    assertThat(passedOver).isZero();
    assertThat(core.role().kind()).isEqualTo(RoleKind.FOLLOWER);
  }
}
