// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.DropReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RaftClusterTest {
  private static final long SEED = 1;

  private static void applied(RaftCluster cluster, Command command) {
    assertThat(cluster.world.runUntil(() -> command.appliedAt != 0, 4000))
        .as("%s is applied, not %s", command.text, command.dropped)
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void membersElectLeaderAndApplyItsProposals(int size) {
    RaftCluster cluster = new RaftCluster(SEED, size);

    Command command = cluster.leader().propose();
    applied(cluster, command);
    boolean converged = cluster.world.runUntil(cluster::converged, 1000);

    assertThat(converged).isTrue();
    assertThat(cluster.follower().machine().applied()).endsWith(command.text);
  }

  @Test
  void proposalThatIsLostWithItsConnectionIsRepeatedWhileItsCallerWaits() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member follower = cluster.follower();
    cluster.network.lose(100);
    Command left = follower.propose();
    Command awaited = follower.propose();
    cluster.world.passMillis(1);

    left.isRecalled = true;
    cluster.network.lose(0);
    applied(cluster, awaited);
    cluster.world.passMillis(1_000);

    assertThat(follower.machine().applied())
        .containsOnlyOnce(awaited.text)
        .doesNotContain(left.text);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void heldProposalWaitsOutsideTheLog(boolean isOnLeader) {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member member = isOnLeader ? cluster.leader() : cluster.follower();
    Command expired = member.propose();
    Command released = member.propose();
    expired.isHeld = true;
    released.isHeld = true;
    cluster.world.passMillis(1_000);

    released.isHeld = false;
    cluster.world.passMillis(60_000);

    assertThat(member.machine().applied()).contains(released.text).doesNotContain(expired.text);
    assertThat(expired.dropped).isEqualTo(DropReason.NO_LEADER);
  }

  @Test
  void followerProposalIsAnsweredByFollower() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member follower = cluster.follower();

    List<Command> commands = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      commands.add(follower.propose());
    }
    commands.forEach(command -> applied(cluster, command));

    assertThat(commands).extracting(command -> command.appliedAt).isSorted();
    cluster.checker.checkEnd();
  }

  @Test
  void followerReadsEntriesAcknowledgedElsewhere() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Command command = cluster.leader().propose();
    applied(cluster, command);

    CompletableFuture<Long> read = cluster.follower().read();
    cluster.world.passMillis(500);

    assertThat(read).isCompleted();
    assertThat(read.join()).isGreaterThanOrEqualTo(command.appliedAt);
    assertThat(cluster.leader().consensus().tryReadIndex()).isEqualTo(Consensus.NO_INDEX);
  }

  @Test
  void nextLeaderTakesProposalsThatCrashedLeaderDidNotReplicate() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member leader = cluster.leader();
    Member follower = cluster.follower();
    applied(cluster, follower.propose());

    leader.cutPower();
    Command lost = follower.propose();
    applied(cluster, lost);

    assertThat(cluster.leader().id).isNotEqualTo(leader.id);
    assertThat(follower.logged).containsOnlyOnce("INFO lost leader");
    cluster.checker.checkEnd();
  }

  @Test
  void partitionedLeaderStepsDownAndProposalsApplyOnce() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member old = cluster.leader();
    applied(cluster, old.propose());

    cluster.network.isolate(old.id);
    Command lost = old.propose();
    CompletableFuture<Long> read = old.read();
    cluster.world.passMillis(4L * RaftCluster.ELECTION_MILLIS);
    Member next = cluster.leader();
    Command kept = next.propose();
    applied(cluster, kept);
    cluster.network.heal();
    cluster.world.passMillis(3000);

    assertThat(next.id).isNotEqualTo(old.id);
    assertThat(lost.dropped).isNull();
    assertThat(next.machine().applied()).containsOnlyOnce(lost.text).endsWith(kept.text, lost.text);
    assertThat(read)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(ConsensusException.class);
    assertThat(cluster.converged()).isTrue();
    cluster.checker.checkEnd();
  }

  @Test
  void proposalsAndReadsTimeOutWithoutMajority() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member leader = cluster.leader();
    cluster.members.values().stream().filter(member -> member != leader).forEach(Member::kill);

    Command inLog = leader.propose();
    cluster.world.passMillis(3L * RaftCluster.ELECTION_MILLIS);
    Command leaderless = leader.propose();
    CompletableFuture<Long> read = leader.read();
    cluster.world.passMillis(RaftCluster.REQUEST_MILLIS + 500);

    assertThat(inLog.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(leaderless.dropped).isEqualTo(DropReason.NO_LEADER);
    assertThat(read).isCompletedExceptionally();
  }

  @Test
  void requestedTransferSucceedsAndNewLeaderIsKnown() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member leader = cluster.leader();
    Member follower = cluster.follower();

    CompletableFuture<Void> transfer =
        leader.consensus().transferLeadership(follower.id).toCompletableFuture();
    Command during = leader.propose();
    cluster.world.runUntil(transfer::isDone, 2000);
    applied(cluster, during);

    assertThat(transfer).isCompleted();
    assertThat(cluster.leader().id).isEqualTo(follower.id);
  }

  @Test
  void stoppingLeaderTransfersLeadership() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member leader = cluster.leader();

    CompletableFuture<Void> stopped = leader.stop();
    cluster.world.runUntil(stopped::isDone, 5000);
    long leadersLeft =
        cluster.members.values().stream()
            .filter(m -> m != leader && m.consensus().status().leadership().leader() != leader.id)
            .count();
    Command after =
        cluster.members.values().stream()
            .filter(m -> m != leader)
            .findFirst()
            .orElseThrow()
            .propose();
    applied(cluster, after);

    assertThat(stopped).isCompleted();
    assertThat(leadersLeft).isPositive();
  }

  @Test
  void acknowledgedIndexesFollowOtherMembers() {
    RaftCluster cluster = new RaftCluster(SEED, 3);
    Member leader = cluster.leader();
    Command command = leader.propose();
    applied(cluster, command);
    cluster.world.passMillis(500);

    assertThat(cluster.members.keySet())
        .allSatisfy(id ->
            assertThat(leader.consensus().acknowledgedIndex(id))
                .isGreaterThanOrEqualTo(command.appliedAt));
    assertThat(cluster.follower().consensus().acknowledgedIndex(leader.id)).isZero();
  }
}
