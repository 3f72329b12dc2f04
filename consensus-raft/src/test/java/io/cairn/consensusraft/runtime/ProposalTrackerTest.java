// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.Dropped;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.proposals.ProposalTracker;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ProposalTrackerTest {
  private static final long BOOT = 9;
  private static final long TIMEOUT = 7_000_000_000L;

  private final VirtualTime world = new VirtualTime(1);
  private final RaftCore core =
      RaftCore.start(freshMember(1, votersOf(1, 2, 3)), Settings.of(10), world.newRng());
  private final Inbox inbox = new Inbox(new ManualLane(), () -> {}, 1 << 20, 100);
  private final VirtualNetwork network = new VirtualNetwork();
  private final ProposalTracker own =
      new ProposalTracker(
          core,
          inbox,
          new Peers(network.endpoint(1), new FrameCodec.Sender(1, 0, BOOT, 0)),
          world,
          BOOT,
          TIMEOUT);

  @BeforeEach
  void connect() {
    var _ = network.endpoint(2);
    network.connectAll();
  }

  private Command taken(String text) {
    Command command = new Command(text);
    assertThat(inbox.offer(command, command)).isEqualTo(Inbox.Admission.TAKEN);
    return command;
  }

  private static Entry entry(long index, long term, @Nullable Object origin) {
    return Entry.of(index, term, EntryKind.COMMAND, Bytes.utf8("x")).withOrigin(origin);
  }

  /** Member 2 leads term {@code term}, and waiting proposals are forwarded to it. */
  private void follow(long term) {
    Message heartbeat = new Message.Heartbeat(new Message.Header(2, 1, term, 0), 0, 0);
    Effects.Persist persist = core.step(List.of(new Input.Receive(heartbeat))).persist();
    if (persist != null) {
      core.step(List.of(new Input.Persisted(persist.token())));
    }
    own.dispatch();
  }

  private Command sent(String text) {
    Command command = taken(text);
    own.notAppended(new Dropped(command, Effects.DropReason.NOT_LEADER, 0, 0));
    own.dispatch();
    return command;
  }

  /** Figure 8 of the Raft paper: a returning leader restores entries that were overwritten. */
  @Test
  void overwrittenProposalStaysPendingUntilIndexIsCommitted() {
    Command broughtBack = taken("a");
    Command replaced = taken("b");
    own.entriesLost(
        List.of(
            new Dropped(replaced, Effects.DropReason.DISPLACED, 6, 2),
            new Dropped(broughtBack, Effects.DropReason.DISPLACED, 5, 2)));
    DropReason early = broughtBack.dropped;

    Object first = own.originOf(entry(5, 2, null));
    Object second = own.originOf(entry(6, 4, null));

    assertThat(early).isNull();
    assertThat(first).isSameAs(broughtBack);
    assertThat(second).isNull();
    assertThat(replaced.dropped).isNull();
    follow(4);
    assertThat(own.originOf(entry(7, 4, new Forwarded(1, BOOT, 1)))).isSameAs(replaced);
  }

  @Test
  void overwrittenProposalBeyondTheNewLogIsSentAgainAfterEntryOfLaterTerm() {
    Command lost = taken("a");
    own.entriesLost(List.of(new Dropped(lost, Effects.DropReason.DISPLACED, 90, 2)));

    own.originOf(entry(5, 4, Forwarded.NOT_FORWARDED));
    follow(4);

    assertThat(own.originOf(entry(6, 4, new Forwarded(1, BOOT, 1)))).isSameAs(lost);
  }

  @Test
  void forwardedProposalIsSentAgainOnceALaterOneIsCommitted() {
    follow(3);
    Command lost = sent("a");
    Command arrived = sent("b");
    Command inFlight = sent("c");

    Object first = own.originOf(entry(4, 3, new Forwarded(1, BOOT, 2)));
    own.dispatch();

    assertThat(first).isSameAs(arrived);
    assertThat(own.originOf(entry(5, 3, new Forwarded(1, BOOT, 3)))).isSameAs(inFlight);
    assertThat(own.originOf(entry(6, 3, new Forwarded(1, BOOT, 4)))).isSameAs(lost);
  }

  @Test
  void overwrittenUndecidedProposalEndsWithUnknownOutcome() {
    Command lost = taken("a");
    own.entriesLost(List.of(new Dropped(lost, Effects.DropReason.DISPLACED, 5, 2)));

    own.expire(world.nanos() + TIMEOUT + 1);

    assertThat(lost.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(inbox.waiting()).isZero();
  }

  @Test
  void forwardedProposalIsRecognizedByOrigin() {
    follow(3);
    Command command = sent("a");

    Object ofOther = own.originOf(entry(4, 3, new Forwarded(3, BOOT, 1)));
    Object ofEarlierLife = own.originOf(entry(5, 3, new Forwarded(1, BOOT - 1, 1)));
    Object mine = own.originOf(entry(6, 3, new Forwarded(1, BOOT, 1)));
    Object again = own.originOf(entry(7, 3, new Forwarded(1, BOOT, 1)));

    assertThat(ofOther).isNull();
    assertThat(ofEarlierLife).isNull();
    assertThat(mine).isSameAs(command);
    assertThat(again).isNull();
  }

  @Test
  void forwardedProposalIsSentAgainAfterEntryOfLaterTerm() {
    follow(3);
    Command lost = sent("a");
    follow(4);

    own.originOf(entry(4, 3, Forwarded.NOT_FORWARDED));
    own.originOf(entry(5, 4, Forwarded.NOT_FORWARDED));
    own.dispatch();
    Object second = own.originOf(entry(6, 4, new Forwarded(1, BOOT, 2)));

    assertThat(lost.dropped).isNull();
    assertThat(second).isSameAs(lost);
  }

  @Test
  void entryOfUnknownOriginLeavesForwardedProposalUncertain() {
    follow(3);
    Command open = sent("a");
    follow(4);

    own.originOf(entry(4, 3, null));
    own.originOf(entry(5, 4, Forwarded.NOT_FORWARDED));
    own.dispatch();
    Object notSentAgain = own.originOf(entry(6, 4, new Forwarded(1, BOOT, 2)));
    own.expire(world.nanos() + TIMEOUT + 1);

    assertThat(notSentAgain).isNull();
    assertThat(open.dropped).isEqualTo(DropReason.TIMED_OUT);
  }

  @Test
  void refusedProposalIsRetriedUnlessInvalid() {
    follow(3);
    Command early = sent("a");
    Command overload = sent("b");

    own.refused(new PeerMessage.Refused(BOOT, 1, PeerMessage.Refusal.NOT_NOW));
    own.refused(new PeerMessage.Refused(BOOT, 2, PeerMessage.Refusal.OVERLOADED));
    own.refused(new PeerMessage.Refused(BOOT - 1, 1, PeerMessage.Refusal.OVERLOADED));
    own.retry();
    own.dispatch();

    assertThat(overload.dropped).isEqualTo(DropReason.OVERLOADED);
    assertThat(own.originOf(entry(4, 3, new Forwarded(1, BOOT, 3)))).isSameAs(early);
  }

  /**
   * Otherwise their payloads would stay in memory until this member next leads while other
   * proposals are waiting.
   */
  @Test
  void proposalsThatTheLeaderHasAppendedAreForgotten() {
    Command command = taken("a");
    own.notAppended(new Dropped(command, Effects.DropReason.NOT_LEADER, 0, 0));
    long firstDeadline = world.nanos() + TIMEOUT;
    own.unpark();
    own.unpark();

    world.passMillis(1000);
    own.notAppended(new Dropped(command, Effects.DropReason.NOT_LEADER, 0, 0));
    own.expire(firstDeadline);

    assertThat(command.dropped).as("it counts as a new one").isNull();
  }

  @Test
  void proposalIsNotForwardedWithoutAConnection() {
    follow(3);
    network.isolate(2);
    Command kept = sent("a");

    own.expire(world.nanos() + TIMEOUT);

    assertThat(kept.dropped).isEqualTo(DropReason.NO_LEADER);
  }

  @Test
  void proposalThatIsForwardedLateHasTimeToLearnItsOutcome() {
    Command late = sent("a");
    world.passMillis(6_900);
    follow(3);

    world.passMillis(1_000);
    own.expire(world.nanos());

    assertThat(own.originOf(entry(4, 3, new Forwarded(1, BOOT, 1)))).isSameAs(late);
  }

  @Test
  void lostProposalIsNotSentAgainOnceItsCallerHasLeft() {
    follow(3);
    Command forwarded = sent("forwarded");
    Command displaced = taken("displaced");
    own.entriesLost(List.of(new Dropped(displaced, Effects.DropReason.DISPLACED, 5, 2)));
    forwarded.isRecalled = true;
    displaced.isRecalled = true;

    assertThat(own.originOf(entry(5, 4, null))).isNull();
    follow(4);

    assertThat(forwarded.dropped).isEqualTo(DropReason.NO_LEADER);
    assertThat(displaced.dropped).isEqualTo(DropReason.NO_LEADER);
  }

  @Test
  void newLeaderDoesNotAppendARecalledProposal() {
    Command command = sent("waits for a leader");
    command.isRecalled = true;

    assertThat(own.unpark()).isEmpty();
    assertThat(command.dropped).isEqualTo(DropReason.NO_LEADER);
  }

  @Test
  void stopAnswersAllProposals() {
    Command waiting = sent("waits for a leader");
    follow(3);
    Command sent = sent("sent");
    Command displaced = taken("displaced");
    own.entriesLost(List.of(new Dropped(displaced, Effects.DropReason.DISPLACED, 5, 2)));

    own.stop();

    assertThat(waiting.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(sent.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(displaced.dropped).isEqualTo(DropReason.TIMED_OUT);
    assertThat(inbox.waiting()).isZero();
  }
}
