// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.consensusraft.inbox.PeerMessageReceiver;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.internal.Scale;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that this process has forwarded to the leader of a term.
 *
 * <p>Each proposal goes to one leader with a unique number, which the leader takes at most once.
 * When the leader replicates the resulting entry, this member recognizes its proposal by that
 * number. The terms of the log never decrease: once an entry of a later term is committed, no
 * further entry of an earlier term will be. An outstanding proposal from an earlier term is then
 * known to be lost. So is a proposal whose successor is committed, because a leader appends them in
 * order. There is one exception. If an entry arrives without a proposal number, it could have come
 * from any outstanding proposal of its term. The outcome of all those proposals then remains
 * unknown.
 */
@OnLane("raft")
public final class ProposalForwarder {
  private static final int FORWARD_BYTES = 512 << 10;
  private static final int FORWARD_COUNT = 1024;

  // The maximum number of unacknowledged bytes. It is below the limit of the leader's receive
  // queue.
  private static final long WINDOW_BYTES = PeerMessageReceiver.WAITING_BYTES_MAX / 2;
  private static final int WINDOW_COUNT = 8192;

  /**
   * After this many ticks with a full window, one more proposal is sent. The others may have been
   * lost with a connection, which only a successor reveals.
   */
  private static final int PROBE_TICKS = 10;

  private static final class Sent {
    final PendingProposal proposal;
    final long term;
    final long deadline;

    /**
     * Whether this proposal may already have been applied unnoticed. The flag is set when an entry
     * from the proposal's term is applied and does not say which proposal it came from. The flag is
     * also set when the member skips entries by installing a snapshot.
     */
    boolean uncertain;

    /**
     * Whether the log has passed the proposal's place, so that waiting cannot reveal its outcome.
     */
    boolean isOvertaken;

    boolean isInWindow = true;

    long sentNanos;

    Sent(PendingProposal proposal, long term, long sentNanos, long deadlineMin) {
      this.sentNanos = sentNanos;
      this.deadline = proposal.isOver(deadlineMin) ? deadlineMin : proposal.deadline();
      this.proposal = proposal;
      this.term = term;
    }
  }

  private final Peers peers;
  private final long self;
  private final long boot;

  // The outstanding proposals, ordered by sequence number and therefore also by term.
  private final LinkedHashMap<Long, Sent> sent = new LinkedHashMap<>();
  private long nextSequence = 1;

  /** The term of the leader to which the outstanding proposals were sent. */
  private long windowTerm;

  private long windowBytes;
  private int windowCount;
  private int blockedTicks;

  /** The term of the last entry that was passed to the state machine. */
  private long handedOutTerm;

  /** The number of this process's last command that was passed to the state machine. */
  private long handedOutSequence;

  /** Creates a forwarder for member {@code self}, whose restart count is {@code boot}. */
  public ProposalForwarder(Peers peers, long self, long boot) {
    this.peers = peers;
    this.self = self;
    this.boot = boot;
  }

  /** Whether all forwarded proposals have been resolved. */
  public boolean isEmpty() {
    return sent.isEmpty();
  }

  /**
   * Whether the proposal was forwarded by this process, rather than by another member or before a
   * restart.
   */
  boolean isOwn(Forwarded forwarded) {
    return forwarded.member() == self && forwarded.boot() == boot;
  }

  /**
   * Forwards waiting proposals to the leader of {@code term} until the send window is full. None of
   * them times out before {@code deadlineMin}.
   */
  public void send(
      Supplier<@Nullable PendingProposal> waiting,
      long leader,
      long term,
      long now,
      long deadlineMin) {
    if (windowTerm != term) {
      windowTerm = term;
      windowBytes = 0;
      windowCount = 0;
    }
    // The leader's connection may return before this member's own. The network would drop the
    // proposals meanwhile, and their outcome would be unknown.
    while (windowOpen() && peers.isConnected(leader)) {
      long first = nextSequence;
      List<PeerMessage.Item> items = next(waiting, now, deadlineMin);
      if (items.isEmpty()) {
        return;
      }
      peers.send(leader, new PeerMessage.Forward(term, boot, first, items));
    }
  }

  /**
   * Sends the proposals again that went to the same leader over an earlier connection. They keep
   * their numbers, so the leader ignores those that had arrived.
   */
  void repeatLost(long leader, long term, long now) {
    long connectedNanos = peers.connectedNanos(leader);
    if (connectedNanos == PeerNetwork.DISCONNECTED) {
      return;
    }
    sent.forEach((sequence, lost) -> {
      if (lost.term == term
          && now - lost.sentNanos > connectedNanos
          && !lost.proposal.isRecalled()
          && !lost.proposal.isHeld()) {
        lost.sentNanos = now;
        peers.send(
            leader, new PeerMessage.Forward(term, boot, sequence, List.of(itemOf(lost.proposal))));
      }
    });
  }

  private boolean windowOpen() {
    return blockedTicks >= PROBE_TICKS
        || (windowCount < Scale.count(WINDOW_COUNT) && windowBytes < WINDOW_BYTES);
  }

  private List<PeerMessage.Item> next(
      Supplier<@Nullable PendingProposal> waiting, long now, long deadlineMin) {
    List<PeerMessage.Item> items = new ArrayList<>();
    for (long bytes = 0;
        bytes < FORWARD_BYTES && items.size() < Scale.count(FORWARD_COUNT) && windowOpen();
        bytes += items.getLast().payload().length()) {
      PendingProposal proposal = waiting.get();
      if (proposal == null) {
        break;
      }
      items.add(itemOf(proposal));
      sent.put(nextSequence++, new Sent(proposal, windowTerm, now, deadlineMin));
      windowCount++;
      blockedTicks = 0;
      windowBytes += proposal.weight();
    }
    return items;
  }

  private static PeerMessage.Item itemOf(PendingProposal proposal) {
    return proposal.origin() instanceof RaftRequests.Change change
        ? new PeerMessage.Item(true, ChangeFormat.encode(change.change()))
        : new PeerMessage.Item(false, ((Proposal) proposal.origin()).payload());
  }

  /**
   * Given the origin of a replicated entry, removes and returns the matching proposal. Returns null
   * if the proposal came from another process, or if its outcome is already known.
   */
  @Nullable PendingProposal take(Forwarded forwarded) {
    return isOwn(forwarded) ? take(forwarded.sequence()) : null;
  }

  /**
   * Removes and returns the proposal that the leader refused. Returns null if the proposal's
   * outcome is already known.
   */
  @Nullable PendingProposal refused(PeerMessage.Refused refused) {
    return refused.boot() == boot ? take(refused.sequence()) : null;
  }

  private @Nullable PendingProposal take(long sequence) {
    Sent own = sent.remove(sequence);
    if (own == null) {
      return null;
    }
    leaveWindow(own);
    return own.proposal;
  }

  private void leaveWindow(Sent proposal) {
    if (proposal.isInWindow && proposal.term == windowTerm) {
      proposal.isInWindow = false;
      windowCount--;
      windowBytes -= proposal.proposal.weight();
    }
  }

  /**
   * Called when {@code entry} is committed. From then on, outstanding proposals from earlier terms
   * or with lower numbers can never be committed. This method moves them to the queue {@code back},
   * except for any that may already have been applied.
   */
  public void handedOut(Entry entry, Deque<PendingProposal> back) {
    if (entry.origin() == null && mayBeProposed(entry.kind())) {
      for (Sent proposal : sent.values()) {
        proposal.uncertain |= proposal.term == entry.term();
      }
    }
    // Within one message, the leader appends a membership change before the commands.
    if (entry.kind() == EntryKind.COMMAND
        && entry.origin() instanceof Forwarded own
        && isOwn(own)) {
      if (own.sequence() != handedOutSequence + 1) {
        takeBack(entry.term(), own.sequence(), back);
      }
      handedOutSequence = own.sequence();
    }
    if (entry.term() != handedOutTerm) {
      handedOutTerm = entry.term();
      takeBack(entry.term(), 0, back);
    }
  }

  /** Moves the proposals that were sent before the given term or number, and are certainly lost. */
  private void takeBack(long term, long sequence, Deque<PendingProposal> back) {
    for (Iterator<Map.Entry<Long, Sent>> i = sent.entrySet().iterator(); i.hasNext(); ) {
      Map.Entry<Long, Sent> next = i.next();
      Sent proposal = next.getValue();
      if (proposal.term >= term && next.getKey() >= sequence) {
        break;
      }
      if (!proposal.uncertain) {
        i.remove();
        leaveWindow(proposal);
        back.addLast(proposal.proposal);
      } else {
        proposal.isOvertaken = true;
      }
    }
  }

  private static boolean mayBeProposed(EntryKind kind) {
    return switch (kind) {
      case COMMAND, CONFIGURATION -> true;
      case NOOP, BINDING -> false;
    };
  }

  /**
   * Called when this member has skipped log entries by installing a snapshot. Any forwarded
   * proposal may be among the skipped entries. It would then never be acknowledged, so it must not
   * hold back new ones.
   */
  void passedOver() {
    sent.values().forEach(proposal -> proposal.uncertain = true);
    sent.values().forEach(this::leaveWindow);
  }

  /**
   * Drops proposals that are overtaken or past their deadline, and passes each to {@code expired}.
   * Call this method once per tick.
   */
  public void expire(long now, Consumer<Object> expired) {
    if (!windowOpen()) {
      blockedTicks++;
    }
    for (Iterator<Sent> i = sent.values().iterator(); i.hasNext(); ) {
      Sent proposal = i.next();
      if (proposal.isOvertaken || proposal.deadline - now <= 0) {
        i.remove();
        leaveWindow(proposal);
        expired.accept(proposal.proposal.origin());
      }
    }
  }

  /** Drops all proposals and passes each to {@code dropped}. */
  public void stop(Consumer<Object> dropped) {
    sent.values().forEach(proposal -> dropped.accept(proposal.proposal.origin()));
    sent.clear();
  }
}
