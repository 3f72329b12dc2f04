// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the proposals that this process has made.
 *
 * <table>
 *   <caption>The states of a proposal</caption>
 *   <tr><th>from</th><th>to</th><th>because</th></tr>
 *   <tr><td>waiting</td><td>in doubt</td><td>the proposal is sent to the journal in an
 * exchange</td></tr>
 *   <tr><td>in doubt</td><td>appended</td><td>a receipt confirms that exchange</td></tr>
 *   <tr><td>in doubt</td><td>waiting</td><td>that exchange had no effect, because a later exchange
 * fenced it (J4)</td></tr>
 *   <tr><td>appended</td><td>resolved</td><td>its entry is passed to the apply lane</td></tr>
 *   <tr><td>any</td><td>resolved</td><td>it has timed out, or the engine stops</td></tr>
 * </table>
 */
@OnLane("journal")
final class Proposals {
  private static final int BATCH_BYTES = 1 << 20;

  /** A batch that this process has appended to the log. */
  record Appended(long first, long term, List<PendingProposal> proposals) {}

  private final Inbox inbox;

  private final Deque<Appended> appended = new ArrayDeque<>();
  private List<PendingProposal> inDoubt = List.of();
  private final FairQueue waiting = new FairQueue();

  private long doubtfulSequence;

  Proposals(Inbox inbox) {
    this.inbox = inbox;
  }

  /** Takes the new proposals from the inbox, and moves the queued reads to {@code reads}. */
  void drain(Collection<Inbox.Read> reads) {
    inbox.drainTo(waiting, reads);
  }

  /**
   * Drops recalled proposals from the front, and returns whether the next one may be sent and has
   * at most {@code allowedBytes}.
   */
  boolean hasSendable(long allowedBytes) {
    PendingProposal next;
    while ((next = waiting.peek()) != null && next.isRecalled()) {
      drop(waiting.remove(), DropReason.NO_LEADER);
    }
    return next != null && !next.isHeld() && next.bytes() <= allowedBytes;
  }

  boolean isInDoubt() {
    return !inDoubt.isEmpty();
  }

  /**
   * Builds the next batch after {@link #hasSendable} has returned true. {@code sequence} identifies
   * the exchange that will carry the batch.
   */
  Request.Append send(long sequence, long allowedBytes) {
    InvariantViolation.check(!isInDoubt(), "at most one batch has an unknown outcome");
    inDoubt = new ArrayList<>();
    doubtfulSequence = sequence;
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    do {
      PendingProposal next = waiting.remove();
      inDoubt.add(next);
      entries.add(next.entry);
      bytes += next.bytes();
    } while (bytes < Scale.bytes(BATCH_BYTES) && hasSendable(allowedBytes - bytes));
    return new Request.Append(entries.size(), BatchFormat.encode(entries), false, 0, 0);
  }

  /**
   * Uses {@code receipt} to determine whether the most recently sent batch reached the log. If it
   * did not, its unresolved proposals are queued again. The receipt must come from an exchange that
   * the journal accepted.
   */
  void settle(Response.Receipt receipt) {
    if (isInDoubt() && receipt.sequence() == doubtfulSequence) {
      appended.add(new Appended(receipt.first(), receipt.term(), inDoubt));
    } else {
      for (PendingProposal fenced : inDoubt.reversed()) {
        if (!fenced.isResolved()) {
          waiting.putBack(fenced);
        }
      }
    }
    inDoubt = List.of();
  }

  /**
   * Removes and returns the batch that this process appended at index {@code first}, or returns
   * null if there is none.
   */
  @Nullable Appended take(long first) {
    Appended next = appended.peekFirst();
    return next != null && next.first() == first ? appended.removeFirst() : null;
  }

  /**
   * Marks the proposals in a batch as resolved, and returns their {@code Proposal} objects. The
   * list has null for each proposal that timed out.
   */
  List<@Nullable Proposal> resolve(Appended batch) {
    List<@Nullable Proposal> objects = new ArrayList<>(batch.proposals().size());
    int count = 0;
    long bytes = 0;
    for (PendingProposal pending : batch.proposals()) {
      Proposal proposal = pending.resolve();
      objects.add(proposal);
      if (proposal != null) {
        count++;
        bytes += pending.entry.payload().length();
      }
    }
    inbox.release(count, bytes);
    return objects;
  }

  /**
   * Drops the batches that are included in an installed snapshot. Their proposals are reported as
   * timed out, because the snapshot does not contain the results.
   */
  void skipThrough(long index) {
    while (!appended.isEmpty() && appended.getFirst().first() <= index) {
      appended.removeFirst().proposals().forEach(pending -> drop(pending, DropReason.TIMED_OUT));
    }
  }

  /**
   * Drops the proposals whose deadline has passed, and unsent ones that are recalled.
   *
   * @param isApplierFull whether appended proposals wait for the state machine, and not for the
   *     journal
   */
  void expire(long nowNanos, boolean isApplierFull) {
    if (!isApplierFull) {
      appended.removeIf(batch -> expire(batch.proposals(), nowNanos));
    }
    var _ = expire(inDoubt, nowNanos);
    waiting.removeIf(pending -> {
      if (nowNanos - pending.deadlineNanos >= 0 || pending.isRecalled()) {
        drop(pending, DropReason.NO_LEADER);
      }
      return pending.isResolved();
    });
  }

  /**
   * Drops the expired proposals in a batch, and returns whether all of its proposals have expired.
   */
  private boolean expire(List<PendingProposal> batch, long nowNanos) {
    boolean areAllExpired = true;
    for (PendingProposal pending : batch) {
      if (nowNanos - pending.deadlineNanos < 0) {
        areAllExpired = false;
      } else {
        drop(pending, DropReason.TIMED_OUT);
      }
    }
    return areAllExpired;
  }

  /** Drops all proposals (C12). */
  void stop() {
    skipThrough(Long.MAX_VALUE);
    inDoubt.forEach(pending -> drop(pending, DropReason.TIMED_OUT));
    while (waiting.peek() != null) {
      drop(waiting.remove(), DropReason.STOPPED);
    }
  }

  private void drop(PendingProposal pending, DropReason reason) {
    Proposal proposal = pending.resolve();
    if (proposal != null) {
      inbox.release(1, pending.entry.payload().length());
      proposal.dropped(reason);
    }
  }
}
