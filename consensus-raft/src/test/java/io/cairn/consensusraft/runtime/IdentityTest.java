// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensusraft.identity.DirectoryEvidence;
import io.cairn.consensusraft.identity.PeerIncarnations;
import io.cairn.consensusraft.identity.PeerIncarnationsFile;
import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.consensusraft.wire.FrameCodec.Sender;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Members whose data directories were emptied, copied or restored. */
final class IdentityTest {
  private static final long SEED = 3;

  private final RaftCluster cluster = new RaftCluster(SEED, 3);

  private void settle() {
    cluster.leader().propose();
    cluster.world.passMillis(2500);
  }

  @Test
  void memberWithEmptiedDirectoryIsRefusedAndStops() {
    settle();
    Member wiped = cluster.follower();
    wiped.kill();
    wiped.wipe();
    wiped.mayEnd = true;

    wiped.start();
    cluster.world.passMillis(3000);

    assertThat(wiped.isRunning()).isFalse();
    assertThat(wiped.lastWords).contains("then add it again");
    assertThat(cluster.leader().propose().dropped).isNull();
  }

  @Test
  void emptiedFounderAcceptsRefusalOfOnlyReachableMember() {
    settle();
    Member wiped = cluster.follower();
    wiped.kill();
    wiped.wipe();
    wiped.mayEnd = true;
    Member gone =
        cluster.members.values().stream()
            .filter(member -> member.isRunning() && member != cluster.leader())
            .findFirst()
            .orElseThrow();
    gone.kill();

    wiped.start();
    cluster.world.passMillis(3000);

    assertThat(wiped.isRunning()).isFalse();
    assertThat(wiped.lastWords).contains("etcdctl member remove " + wiped.id);
  }

  @Test
  void emptiedFounderAcceptsRefusalOfLaterMembers() {
    settle();
    grow(4, 5);
    Member wiped = cluster.member(3);
    shrinkTo(List.of(3L, 4L, 5L));
    wiped.kill();
    wiped.wipe();
    wiped.mayEnd = true;
    cluster.member(5).kill();

    wiped.start();
    cluster.world.passMillis(3000);

    assertThat(wiped.isRunning()).isFalse();
    assertThat(wiped.lastWords).contains("etcdctl member remove " + wiped.id);
  }

  private void grow(long... ids) {
    for (long id : ids) {
      cluster.join(id);
      cluster.leader().change(Kind.ADD_VOTER, id);
      await(() -> cluster.leader().consensus().status().configuration().voters().contains(id));
      settle();
    }
  }

  private void shrinkTo(List<Long> ids) {
    for (long id = 1; id <= 5; id++) {
      long leaving = id;
      if (!ids.contains(leaving)) {
        cluster.leader().change(Kind.REMOVE, leaving);
        await(() ->
            !cluster.leader().consensus().status().configuration().voters().contains(leaving));
        cluster.world.passMillis(1000);
        cluster.member(leaving).kill();
      }
    }
  }

  private void await(BooleanSupplier reached) {
    assertThat(cluster.world.runUntil(reached, 20_000)).isTrue();
  }

  @Test
  void memberInClusterIgnoresRefusalOfOneUnknownMember() {
    settle();
    Member follower = cluster.follower();

    cluster.network.endpoint(99, 1, 1).admit((_, _, _, _) -> "not the one I know");
    cluster.network.connectAll();
    cluster.world.passMillis(3000);

    assertThat(follower.isRunning()).isTrue();
    assertThat(cluster.leader().propose().dropped).isNull();
  }

  @Test
  void bindingSurvivesRestartsAndCompaction() {
    RaftCluster shortLogs = RaftCluster.withShortLogs(SEED, 3);
    shortLogs.world.passMillis(3000);
    shortLogs.writeAndForget(600);
    shortLogs.members.values().forEach(Member::kill);
    shortLogs.members.values().forEach(Member::start);
    Member wiped = shortLogs.follower();
    wiped.kill();
    wiped.wipe();
    wiped.mayEnd = true;

    wiped.start();
    shortLogs.world.passMillis(3000);

    assertThat(wiped.lastWords).contains("then add it again");
  }

  /** While a leader transfers its leadership, it appends no binding. */
  @Test
  void memberThatConnectsDuringTransferOfLeadershipIsBound() {
    settle();
    Member leader = cluster.leader();
    Member gone = cluster.follower();
    gone.kill();
    Command added = leader.change(Kind.ADD_LEARNER, 4);
    await(() -> added.appliedAt != 0);
    long term = leader.term();

    var _ = leader.consensus().transferLeadership(gone.id);
    Member joined = cluster.join(4);
    cluster.world.passMillis(5000);

    assertThat(leader.term()).isEqualTo(term);
    assertThat(leader.bound(4)).isEqualTo(joined.incarnation);
  }

  private Member afterTwoStartsTheDirectoryIsThatOfBefore() {
    settle();
    Member rolledBack = cluster.follower();
    Runnable restore = rolledBack.backup();
    for (int i = 0; i < 2; i++) {
      rolledBack.kill();
      rolledBack.start();
      settle();
    }
    rolledBack.kill();
    restore.run();
    rolledBack.mayEnd = true;
    return rolledBack;
  }

  @Test
  void olderCopyOfDirectoryIsDetectedByRestartCount() {
    Member rolledBack = afterTwoStartsTheDirectoryIsThatOfBefore();

    rolledBack.start();
    cluster.world.passMillis(3000);

    assertThat(rolledBack.isRunning()).isFalse();
    assertThat(rolledBack.lastWords).contains("or with newer data");
  }

  @Test
  void refusedDirectoryStaysRefusedAfterRestarts() {
    Member rolledBack = afterTwoStartsTheDirectoryIsThatOfBefore();

    rolledBack.start();
    cluster.world.passMillis(3000);
    assertThat(rolledBack.isRunning()).isFalse();

    // After five starts the member's boot count exceeds the count that its peers have seen.
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(rolledBack::start).isInstanceOf(VirtualTime.MemberEnded.class);
      assertThat(rolledBack.lastWords).contains("or with newer data");
    }
  }

  /**
   * The copy was taken from a running member that has not restarted since. Only the shorter log
   * reveals the copy.
   */
  @Test
  void copyOfARunningMemberIsRefusedForItsShorterLog() {
    settle();
    Member rolledBack = cluster.follower();
    Runnable restore = rolledBack.backup();
    settle();
    settle();
    rolledBack.kill();
    restore.run();

    startRefused(rolledBack);

    assertThatThrownBy(rolledBack::start).isInstanceOf(VirtualTime.MemberEnded.class);
  }

  /** The copy is started as often as the original had been, so the counters are equal. */
  @Test
  void copyIsRefusedByItsRunWhenStartedAsOftenAsTheOriginal() {
    Member rolledBack = copyOfAMemberThatWasStartedOnceMore();

    startRefused(rolledBack);
  }

  @Test
  void oneFollowerIsEnoughToDetectCopyForGood() {
    Member rolledBack = copyOfAMemberThatWasStartedOnceMore();
    Member leader = cluster.leader();
    leader.kill();

    startRefused(rolledBack);
    others(rolledBack).forEach(Member::kill);
    leader.start();

    assertThatThrownBy(rolledBack::start).isInstanceOf(VirtualTime.MemberEnded.class);
    assertThat(rolledBack.lastWords).contains("or with newer data");
  }

  @Test
  void copyStartedWithoutWitnessIsRefusedLater() {
    Member rolledBack = copyOfAMemberThatWasStartedOnceMore();
    List<Member> witnesses = others(rolledBack);
    witnesses.forEach(Member::kill);
    for (int i = 0; i < 3; i++) {
      rolledBack.start();
      cluster.world.passMillis(2000);
      rolledBack.kill();
    }
    witnesses.getFirst().start();

    startRefused(rolledBack);
  }

  /**
   * The copy must wait until the witness is connected. Otherwise an election could discard entries
   * that only the witness has.
   */
  @Test
  void copyNeitherVotesNorAcknowledgesBeforeTheWitnessIsReached() {
    settle();
    Member rolledBack = cluster.follower();
    Member witness = cluster.leader();
    Member late = others(rolledBack).stream().filter(m -> m != witness).findFirst().orElseThrow();
    late.kill();
    rolledBack.kill();
    Runnable restore = rolledBack.backup();
    rolledBack.start();
    settle();
    settle();
    rolledBack.kill();
    restore.run();
    witness.kill();
    late.start();
    witness.start();

    startRefused(rolledBack);

    assertThat(cluster.leader()).isSameAs(witness);
  }

  private List<Member> others(Member member) {
    return cluster.members.values().stream().filter(other -> other != member).toList();
  }

  private Member copyOfAMemberThatWasStartedOnceMore() {
    settle();
    Member rolledBack = cluster.follower();
    rolledBack.kill();
    Runnable restore = rolledBack.backup();
    rolledBack.start();
    settle();
    rolledBack.kill();
    restore.run();
    return rolledBack;
  }

  private void startRefused(Member rolledBack) {
    rolledBack.mayEnd = true;
    rolledBack.start();
    cluster.world.passMillis(3000);
    assertThat(rolledBack.isRunning()).isFalse();
    assertThat(rolledBack.lastWords).contains("or with newer data");
  }

  @Test
  void removedMemberAndItsReplacementAreDistinct() {
    settle();
    Member wiped = cluster.follower();
    wiped.kill();
    cluster.leader().change(Kind.REMOVE, wiped.id);
    cluster.world.passMillis(1000);
    Member joining = cluster.join(9);
    cluster.leader().change(Kind.ADD_VOTER, 9);

    boolean converged =
        cluster.world.runUntil(
            () -> joining.machine().point().configuration().isVoter(9) && cluster.converged(),
            20_000);

    assertThat(converged).isTrue();
  }

  @Test
  void recordsOfMembersSurviveRestart() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    PeerIncarnationsFile file = new PeerIncarnationsFile(disk, "member/wal");
    PeerIncarnations records = PeerIncarnations.open(file, VirtualLog.SILENT, null);
    records.know(votersOf(1, 2, 3));
    boolean first = records.admits(new Sender(2, 7, 5, 0));
    records.acknowledged(2, 100);
    records.save();

    PeerIncarnations again = PeerIncarnations.open(file, VirtualLog.SILENT, null);

    assertThat(first).isTrue();
    assertThat(again.admits(new Sender(2, 7, 4, 200))).as("an earlier life").isFalse();
    assertThat(again.admits(new Sender(2, 7, 5, 0))).as("the same life").isTrue();
    assertThat(again.admits(new Sender(2, 7, 6, 99))).as("one that forgot").isFalse();
    assertThat(again.admits(new Sender(2, 7, 6, 100))).as("one that did not").isTrue();
    assertThat(again.refuses(2, 7, 5)).contains("older copy");
    assertThat(again.refuses(2, 7, 7, presenting(99, 1L))).contains("ends at entry 99");
    assertThat(again.refuses(2, 7, 7, presenting(100, 1L))).isNull();
    again.save();
    PeerIncarnations later = PeerIncarnations.open(file, VirtualLog.SILENT, null);
    assertThat(later.refuses(2, 7, 7, presenting(100, 2L))).contains("another process");
    assertThat(later.refuses(2, 7, 8, presenting(100, 3L, 2L))).contains("another process");
    assertThat(later.refuses(2, 7, 8, presenting(100, 3L, 1L))).isNull();
  }

  private static Bytes presenting(long lastIndex, Long... runs) {
    return new DirectoryEvidence(lastIndex, List.of(runs)).encode();
  }
}
