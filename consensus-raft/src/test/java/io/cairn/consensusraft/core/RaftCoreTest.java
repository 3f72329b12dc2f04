// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.ZeroRng;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests a single core with inputs that no other core would send, or that scenarios reach too
 * rarely.
 */
final class RaftCoreTest {
  private static final Configuration THREE = votersOf(1, 2, 3);

  private static RaftCore follower(HardState state, Entry... entries) {
    return RaftCore.start(
        new Recovered(1, 0, state, THREE, 0, 0, 0, List.of(entries)),
        Settings.of(10),
        new ZeroRng());
  }

  private static Entry entry(long index, long term) {
    return Entry.of(index, term, EntryKind.COMMAND, Bytes.utf8(index + ":" + term));
  }

  private static Input from(long member, long term, long prev, long prevTerm, long commit) {
    Message.Header header = new Message.Header(member, 1, term, 0);
    return new Input.Receive(new Message.AppendRequest(header, prev, prevTerm, List.of(), commit));
  }

  @Test
  void followerCommitsOnlyEntriesVerifiedByLeader() {
    // The leader may have a different entry 3, because the notice confirms only entry 2.
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1), entry(2, 1), entry(3, 1));

    Effects effects = core.step(List.of(from(2, 2, 2, 1, 4)));

    assertThat(effects.role().commit()).isEqualTo(2);
    assertThat(core.lastIndex()).isEqualTo(3);
  }

  @Test
  void commitNoticeIsAppliedWithoutResponse() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1), entry(2, 1), entry(3, 1));
    Message.Header header = new Message.Header(2, 1, 1, 0);

    Effects effects =
        core.step(List.of(new Input.Receive(new Message.CommitNotice(header, 2, 1, 3))));

    assertThat(effects.role().commit()).as("no further than the notice vouches for").isEqualTo(2);
    assertThat(effects.role().leader()).isEqualTo(2);
    assertThat(effects.send()).isEmpty();
  }

  @Test
  void commitNoticeForAnotherEntryIsIgnored() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1), entry(2, 1));
    Message.Header header = new Message.Header(2, 1, 2, 0);

    Effects other =
        core.step(List.of(new Input.Receive(new Message.CommitNotice(header, 2, 2, 2))));
    Effects missing =
        core.step(List.of(new Input.Receive(new Message.CommitNotice(header, 3, 2, 3))));

    assertThat(other.role().commit()).isEqualTo(1);
    assertThat(missing.role().commit()).isEqualTo(1);
  }

  @Test
  void twoLeadersInOneTermEndProcess() {
    RaftCore core = follower(new HardState(1, 0, 0), entry(1, 1));
    core.step(List.of(from(2, 2, 1, 1, 0)));

    assertThatThrownBy(() -> core.step(List.of(from(3, 2, 1, 1, 0))))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("one leader");
  }

  @Test
  void heartbeatWithCommitBeyondLogEndsProcess() {
    RaftCore core = follower(new HardState(1, 0, 0), entry(1, 1));
    Message.Header header = new Message.Header(2, 1, 2, 0);

    assertThatThrownBy(
            () -> core.step(List.of(new Input.Receive(new Message.Heartbeat(header, 5, 0)))))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("has lost entries");
  }

  @Test
  void acknowledgementIsDroppedWhenTermEndsInSameStep() {
    // The entries that the follower would acknowledge are replaced before they are persisted.
    RaftCore core = follower(new HardState(1, 0, 0), entry(1, 1));
    Message older =
        new Message.AppendRequest(
            new Message.Header(2, 1, 1, 0), 1, 1, List.of(entry(2, 1), entry(3, 1)), 0);
    Message newer =
        new Message.AppendRequest(new Message.Header(3, 1, 2, 0), 1, 1, List.of(entry(2, 2)), 0);

    Effects effects = core.step(List.of(new Input.Receive(older), new Input.Receive(newer)));

    assertThat(effects.send())
        .singleElement()
        .satisfies(outgoing -> {
          assertThat(outgoing.message())
              .isEqualTo(new Message.AppendAccepted(new Message.Header(1, 3, 2, 0), 2));
          assertThat(outgoing.after()).isEqualTo(1);
        });
    assertThat(effects.persist())
        .isEqualTo(new Effects.Persist(1, new HardState(2, 0, 0), null, 0, List.of(entry(2, 2))));
  }

  @Test
  void entriesDurableBehindInstalledSnapshotAreVoid() {
    RaftCore core =
        follower(new HardState(1, 0, 1), entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1));
    Message.Header leader = new Message.Header(2, 1, 2, 0);
    core.step(
        List.of(
            new Input.Receive(
                new Message.InstallSnapshot(leader, new SnapshotPoint(2, 2, THREE)))));
    core.step(List.of(new Input.Persisted(1)));

    Effects effects =
        core.step(
            List.of(
                new Input.Receive(
                    new Message.AppendRequest(
                        leader, 2, 2, List.of(entry(3, 2), entry(4, 2)), 4))));

    assertThat(core.durableIndex()).isEqualTo(2);
    assertThat(effects.apply()).isEmpty();
    assertThat(core.step(List.of(new Input.Persisted(2))).apply())
        .containsExactly(entry(3, 2), entry(4, 2));
  }

  @Test
  void copyIsIndependent() {
    RaftCore core = RaftCore.start(freshMember(1, votersOf(1)), Settings.of(10), new ZeroRng());
    core.step(List.of());
    RaftCore copy = core.copy(new ZeroRng());
    long before = core.fingerprint();

    copy.step(List.of(new Input.Persisted(1)));

    assertThat(core.fingerprint()).isEqualTo(before);
    assertThat(copy.fingerprint()).isNotEqualTo(before);
    core.step(List.of(new Input.Persisted(1)));
    assertThat(copy.fingerprint()).isEqualTo(core.fingerprint());
  }

  @Test
  void originsAreReturnedOnlyByProposer() {
    RaftCore core = RaftCore.start(freshMember(1, votersOf(1)), Settings.of(10), new ZeroRng());
    Object origin = new Object();
    core.step(List.of());
    core.step(List.of(new Input.Persisted(1)));
    core.step(List.of(new Input.Persisted(2)));
    core.step(List.of(new Input.Propose(0, List.of(Bytes.utf8("a")), List.of(origin))));

    Effects effects = core.step(List.of(new Input.Persisted(3)));

    assertThat(effects.apply()).singleElement().extracting(Entry::origin).isSameAs(origin);
  }

  @Test
  void leaderKeepsEntriesThatFollowerLacksInMemory() {
    RaftCore core = leaderOfThree();
    propose(core, 100);

    settle(core, accepted(2, 101));
    int whileOneLacksThem = core.window().size();
    settle(core, accepted(3, 101));
    propose(core, 1);
    settle(core, accepted(2, 102), accepted(3, 102));

    assertThat(core.applied()).isEqualTo(102);
    assertThat(whileOneLacksThem).isEqualTo(101);
    assertThat(core.window()).as("half a MiB of what all have").hasSize(5);
  }

  @Test
  void leaderKeepsNothingInMemoryForFollowerBehindItsWindow() {
    RaftCore core = leaderOfThree();
    for (int last = 101; last <= 301; last += 100) {
      propose(core, 100);
      settle(core, accepted(2, last));
    }

    settle(core, accepted(2, 301));

    assertThat(core.applied()).isEqualTo(301);
    assertThat(core.window()).hasSize(5);
  }

  @Test
  void memberWithoutContactSucceedsNobody() {
    RaftCore core = leaderOfThree();
    settle(core, accepted(2, 1), accepted(3, 1));
    long before = core.successor();

    settle(core, new Input.Unreachable(2));

    assertThat(before).as("the next one, as the logs are equal").isEqualTo(2);
    assertThat(core.successor()).isEqualTo(3);
  }

  private static RaftCore leaderOfThree() {
    RaftCore core = follower(new HardState(1, 0, 0));
    settle(core, new Input.Receive(new Message.TimeoutNow(new Message.Header(2, 1, 1, 0))));
    Message.Header voter = new Message.Header(2, 1, 2, 0);
    settle(core, new Input.Receive(new Message.VoteResponse(voter, false, true)));
    return core;
  }

  private static void propose(RaftCore core, int count) {
    List<Bytes> payloads = Collections.nCopies(count, Bytes.of(new byte[100_000]));
    settle(core, new Input.Propose(0, payloads, payloads));
  }

  /** Steps the core; afterwards everything is durable and applied. */
  private static void settle(RaftCore core, Input... inputs) {
    Effects effects = core.step(List.of(inputs));
    for (Effects.Persist persist = effects.persist();
        persist != null;
        persist = effects.persist()) {
      effects = core.step(List.of(new Input.Persisted(persist.token())));
    }
    core.step(List.of(new Input.Applied(core.handedOut())));
  }

  private static Input accepted(long member, long match) {
    return new Input.Receive(
        new Message.AppendAccepted(new Message.Header(member, 1, 2, 0), match));
  }

  @Test
  void leaderWithoutQuorumStepsDownDespiteTransferRequests() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    for (int i = 0; i < 10; i++) {
      core.step(List.of(new Input.Tick()));
    }
    core.step(List.of(vote(2, true)));
    core.step(List.of(vote(2, false), vote(3, false)));
    Effects.RoleKind before = core.role().kind();

    for (int i = 0; i < 6; i++) {
      core.step(List.of(new Input.Transfer(2 + i % 2)));
      core.step(Collections.nCopies(4, new Input.Tick()));
    }

    assertThat(before).isEqualTo(Effects.RoleKind.LEADER);
    assertThat(core.role().kind()).isNotEqualTo(Effects.RoleKind.LEADER);
  }

  private static Input vote(long member, boolean pre) {
    return new Input.Receive(
        new Message.VoteResponse(new Message.Header(member, 1, 2, 0), pre, true));
  }

  @Test
  void longMessageOfTheLeaderCausesNoElection() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(
        List.of(new Input.Receive(new Message.Heartbeat(new Message.Header(2, 1, 1, 0), 1, 0))));

    for (int i = 0; i < 50; i++) {
      assertThat(core.step(List.of(new Input.Tick(), new Input.Receiving(2))).send())
          .singleElement()
          .matches(sent -> sent.message() instanceof Message.ReadIndexRequest);
    }
    assertThat(core.role().leader()).isEqualTo(2);
    for (int i = 0; i < 20; i++) {
      core.step(List.of(new Input.Tick(), new Input.Receiving(3)));
    }
    assertThat(core.role().leader()).isZero();
  }

  /** Returns a follower of member 2 in term 1. */
  private static RaftCore following() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(List.of(heartbeat()));
    return core;
  }

  private static Input heartbeat() {
    return new Input.Receive(new Message.Heartbeat(new Message.Header(2, 1, 1, 0), 1, 0));
  }

  private static boolean grantsPreVote(RaftCore core, long lastIndex) {
    var request =
        new Message.VoteRequest(new Message.Header(3, 1, 2, 0), true, false, lastIndex, 1);
    return core.step(List.of(new Input.Receive(request))).send().stream()
        .anyMatch(sent -> sent.message() instanceof Message.VoteResponse vote && vote.granted());
  }

  @Test
  void distrustfulFollowerKeepsItsLeaderUntilAMajorityAgrees() {
    RaftCore core = following();
    assertThat(core.step(List.of(new Input.Distrust(0))).send()).isEmpty();

    assertThat(core.step(List.of(new Input.Distrust(1))).send())
        .hasSize(2)
        .allMatch(sent -> sent.message() instanceof Message.VoteRequest vote && vote.pre());
    core.step(List.of(heartbeat()));
    assertThat(core.role().leader()).isEqualTo(2);

    assertThat(core.step(List.of(vote(3, true))).send())
        .hasSize(2)
        .allMatch(sent -> sent.message() instanceof Message.VoteRequest vote && vote.forced());
    assertThat(core.role().term()).isEqualTo(2);
    assertThat(core.leaderLoss()).isEqualTo(LeaderLoss.DISTRUST);
  }

  @Test
  void distrustfulFollowerGrantsOnlyTheRivalThatPrecedesIt() {
    RaftCore core = following();
    assertThat(grantsPreVote(core, 2)).isFalse();

    core.step(List.of(new Input.Distrust(1)));

    assertThat(grantsPreVote(core, 1)).isFalse();
    assertThat(grantsPreVote(core, 2)).isTrue();
  }

  @Test
  void distrustEndsAfterAnElectionTimeout() {
    RaftCore core = following();
    core.step(List.of(new Input.Distrust(1)));
    for (int i = 0; i < 9; i++) {
      core.step(List.of(new Input.Tick(), heartbeat()));
    }
    assertThat(grantsPreVote(core, 2)).isTrue();

    core.step(List.of(new Input.Tick(), heartbeat()));

    assertThat(grantsPreVote(core, 2)).isFalse();
    assertThat(core.step(List.of(vote(3, true))).send()).isEmpty();
  }

  @Test
  void followerKnowsWhyItHasLostItsLeader() {
    assertThat(lossAfter(Collections.nCopies(20, new Input.Tick()))).isEqualTo(LeaderLoss.SILENCE);
    assertThat(lossAfter(List.of(new Input.Gone(2), from(3, 3, 1, 1, 0))))
        .isEqualTo(LeaderLoss.EXIT);
    assertThat(
            lossAfter(
                List.of(new Input.Receive(new Message.TimeoutNow(new Message.Header(2, 1, 2, 0))))))
        .isEqualTo(LeaderLoss.TAKE_OVER);
    assertThat(lossAfter(List.of(new Input.Gone(2), from(2, 2, 1, 1, 0), from(3, 3, 1, 1, 0))))
        .isEqualTo(LeaderLoss.LATER_TERM);
  }

  private static LeaderLoss lossAfter(List<? extends Input> inputs) {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(List.of(from(2, 2, 1, 1, 0)));
    core.step(inputs);
    return core.leaderLoss();
  }

  @Test
  void leaderKnowsWhyItHasSteppedDown() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(Collections.nCopies(10, new Input.Tick()));
    core.step(List.of(vote(2, true)));
    core.step(List.of(vote(2, false), vote(3, false)));

    core.step(Collections.nCopies(20, new Input.Tick()));

    assertThat(core.leaderLoss()).isEqualTo(LeaderLoss.NO_MAJORITY);
  }

  @Test
  void leaderStaysWhileALongMessageIsUnderWayInEitherDirection() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(Collections.nCopies(10, new Input.Tick()));
    core.step(List.of(vote(2, true)));
    core.step(List.of(vote(2, false), vote(3, false)));
    Input request =
        new Input.Receive(new Message.ReadIndexRequest(new Message.Header(2, 1, 2, 0), 1));

    for (int i = 0; i < 60; i++) {
      core.step(List.of(new Input.Tick(), i < 30 ? request : new Input.Receiving(2)));
    }

    assertThat(core.role().kind()).isEqualTo(Effects.RoleKind.LEADER);
  }

  @Test
  void transferLastsWhileTheLastEntriesArriveOnASlowLink() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    core.step(Collections.nCopies(10, new Input.Tick()));
    core.step(List.of(vote(2, true)));
    core.step(List.of(vote(2, false), vote(3, false)));
    core.step(List.of(accepted(2, 2), propose("a"), propose("b"), propose("c")));

    Effects last = core.step(List.of(new Input.Transfer(2)));
    for (long match = 3; match <= 5; match++) {
      core.step(Collections.nCopies(8, new Input.Tick()));
      last = core.step(List.of(accepted(2, match)));
    }

    assertThat(last.send()).anyMatch(sent -> sent.message() instanceof Message.TimeoutNow);
  }

  @Test
  void unansweredTransferEndsAfterElectionTimeout() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    for (int i = 0; i < 10; i++) {
      core.step(List.of(new Input.Tick()));
    }
    core.step(List.of(vote(2, true)));
    core.step(List.of(vote(2, false), vote(3, false)));
    core.step(Collections.nCopies(5, new Input.Tick()));

    core.step(List.of(new Input.Transfer(2)));
    core.step(
        List.of(
            new Input.Receive(new Message.HeartbeatResponse(new Message.Header(2, 1, 2, 0), 0))));
    core.step(Collections.nCopies(9, new Input.Tick()));
    Effects during = core.step(List.of(propose("during")));
    Effects after = core.step(List.of(new Input.Tick(), propose("after")));

    assertThat(during.dropped())
        .containsExactly(new Effects.Dropped("during", Effects.DropReason.TRANSFERRING, 0, 0));
    assertThat(after.dropped()).isEmpty();
  }

  /**
   * A client that keeps retrying must not permanently fill the read queue of a leaderless member.
   */
  @Test
  void expiredReadsMakeRoomForLaterOnes() {
    RaftCore core = follower(new HardState(1, 0, 1), entry(1, 1));
    List<Integer> reads =
        IntStream.range(0, Settings.of(10).readsMax()).mapToObj(Integer::valueOf).toList();
    core.step(reads.stream().map(Input.ReadIndex::new).toList());

    Effects full = core.step(List.of(new Input.ReadIndex("refused")));
    Effects later =
        core.step(
            List.of(
                new Input.ReadsExpired(reads.subList(0, reads.size() - 1)),
                new Input.ReadIndex("later")));
    Effects led = core.step(List.of(from(2, 1, 1, 1, 1), new Input.Tick()));

    assertThat(full.dropped()).extracting(Effects.Dropped::origin).containsExactly("refused");
    assertThat(later.dropped()).isEmpty();
    assertThat(led.send()).as("asks the leader for the others").isNotEmpty();
  }

  private static Input propose(String text) {
    return new Input.Propose(0, List.of(Bytes.utf8(text)), List.of(text));
  }
}
