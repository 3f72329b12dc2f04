// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.DropReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three members has a slow disk. Time is virtual. */
final class EarlyApplyTest {
  private static final int SYNC_MILLIS = 50;

  private final RaftCluster cluster = new RaftCluster(1, 3);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientsOfTheSlowMemberDoNotWaitForItsDisk(boolean leads) {
    Member slow = slow(leads ? cluster.leader() : cluster.follower());

    Command command = slow.propose();
    cluster.world.passMillis(SYNC_MILLIS / 2);

    assertThat(command.appliedAt).isGreaterThan(slow.machine().logged());
    cluster.world.passMillis(SYNC_MILLIS);
    assertThat(slow.machine().logged()).isEqualTo(slow.machine().point().index());
  }

  @Test
  void readsOfTheSlowFollowerDoNotWaitForItsDisk() {
    Member slow = slow(cluster.follower());
    Command command = cluster.leader().propose();
    assertThat(cluster.world.runUntil(() -> command.appliedAt != 0, SYNC_MILLIS)).isTrue();

    CompletableFuture<Long> read = slow.read();
    cluster.world.passMillis(SYNC_MILLIS / 2);

    assertThat(read).isCompletedWithValue(command.appliedAt);
    assertThat(slow.machine().point().index()).isEqualTo(command.appliedAt);
  }

  @Test
  void stateMachineThatDeclinesGetsOnlyLoggedEntries() {
    Member slow = slow(cluster.follower());
    slow.machine().appliesEarly = false;

    Command command = slow.propose();
    cluster.world.passMillis(SYNC_MILLIS - 1);
    long early = command.appliedAt;
    cluster.world.passMillis(SYNC_MILLIS);

    assertThat(early).isZero();
    assertThat(command.appliedAt).isEqualTo(slow.machine().logged());
  }

  @Test
  void entryThatThePowerCutTookFromTheLogComesBack() {
    Member slow = slow(cluster.follower());
    Command command = slow.propose();
    cluster.world.passMillis(SYNC_MILLIS / 2);
    slow.machine().barrier();

    slow.cutPower();
    slow.start();
    List<String> recovered = List.copyOf(slow.machine().applied());
    cluster.world.passMillis(3L * RaftCluster.ELECTION_MILLIS);

    assertThat(command.appliedAt).isPositive();
    assertThat(recovered).doesNotContain(command.text);
    assertThat(slow.machine().applied()).contains(command.text);
    cluster.checker.checkEnd();
  }

  /** The first entry of the new term waits for the disk, and so would each response. */
  @Test
  void formerLeaderWhoseDiskHangsSendsNoProposalThatItCannotAnswer() {
    Member stalled = slow(cluster.leader());
    long successor = cluster.follower().id;
    stalled.logDelayMillis = 20_000;
    CompletableFuture<Void> transfer =
        stalled.consensus().transferLeadership(successor).toCompletableFuture();
    assertThat(cluster.world.runUntil(transfer::isDone, RaftCluster.ELECTION_MILLIS)).isTrue();

    Command expired = stalled.propose();
    cluster.world.passMillis(18_000);
    Command late = stalled.propose();
    cluster.world.passMillis(60_000);

    assertThat(cluster.leader().id).isEqualTo(successor);
    assertThat(expired.dropped).isEqualTo(DropReason.NO_LEADER);
    assertThat(stalled.machine().applied()).contains(late.text).doesNotContain(expired.text);
  }

  private Member slow(Member member) {
    cluster.world.passMillis(RaftCluster.ELECTION_MILLIS);
    member.logDelayMillis = SYNC_MILLIS;
    return member;
  }
}
