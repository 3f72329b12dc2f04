// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusException.Kind;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member leads. A term begins with a compare-and-set in the journal, which also
 * appends an empty entry, so each term has one leader. Timeouts only decide when a member
 * campaigns.
 */
@OnLane("journal")
final class Election {
  /** A leadership transfer that began in {@code term}. */
  private record Transfer(long to, long term, long deadlineNanos, CompletableFuture<Void> done) {}

  private final long self;
  private final Attendance attendance;
  private final Reachability reachability;
  private final long electionNanos;

  /**
   * How long the leader may be silent before this member campaigns. The timeout differs between
   * members.
   */
  private final long timeoutNanos;

  /**
   * The term in which this process started, or last lost contact with the journal. The process may
   * lead only in later terms. Up to and including this term, the member may already have acted as
   * leader and declared leases expired.
   */
  private long spentTerm = -1;

  private @Nullable Transfer transfer;

  /**
   * When this member sees that the target of a transfer has become leader, it saves the journal's
   * last index here. Until then the value is 0.
   */
  private long transferIndex;

  Election(
      long self, Attendance attendance, Reachability reachability, long electionNanos, Rng rng) {
    this.self = self;
    this.attendance = attendance;
    this.reachability = reachability;
    this.electionNanos = electionNanos;
    this.timeoutNanos = electionNanos + electionNanos / 100 * rng.below(50);
  }

  /** Determines the current term and leader from {@code head}, which the journal has confirmed. */
  Leadership observe(Head head, Configuration configuration) {
    if (spentTerm < 0) {
      spentTerm = head.term();
    }
    if (head.leader() != self) {
      return new Leadership(head.term(), head.leader(), false);
    }
    boolean leads = head.term() > spentTerm && configuration.isVoter(self);
    return new Leadership(head.term(), leads ? self : 0, leads);
  }

  /**
   * Gives up leadership after this member has lost contact with the journal. Returns a status with
   * no known leader.
   */
  Leadership resign(long term) {
    spentTerm = spentTerm < 0 ? spentTerm : term;
    return new Leadership(term, 0, false);
  }

  /** Returns the append that begins the next term, or null if this member should not campaign. */
  Request.@Nullable Append campaign(Head head, AppliedPoint applied) {
    Transfer wanted = transfer;
    if (wanted != null && wanted.term == head.term()) {
      return nextTerm(head, wanted.to);
    }
    // Do not campaign until this member has applied an entry of the current term. Before that, its
    // configuration may be too old to list the current leader as a voter.
    Configuration members = applied.configuration();
    if (applied.term() < head.term() || !members.isVoter(self)) {
      return null;
    }
    boolean vacant =
        head.leader() == self
            ? head.term() <= spentTerm
            : !members.isVoter(head.leader())
                || attendance.silentNanos(head.leader()) > timeoutNanos
                // A leader that has restarted without its state may wait for another's snapshot.
                || (head.isSnapshotDistrusted() && attendance.held(head.leader()) < head.start())
                || reachability.isBetterPlaced(head.term());
    return vacant ? nextTerm(head, self) : null;
  }

  private static Request.Append nextTerm(Head head, long leader) {
    return new Request.Append(
        1, BatchFormat.encode(List.of(Entry.EMPTY)), false, head.term(), leader);
  }

  /** Begins a transfer of leadership. */
  void transfer(long to, ConsensusStatus status, long nowNanos, CompletableFuture<Void> done) {
    if (!status.leadership().self() || !status.configuration().isVoter(to) || transfer != null) {
      done.completeExceptionally(
          new ConsensusException(
              Kind.TRANSFER_REFUSED,
              "leadership can be transferred only from the leader to a voter, and only one"
                  + " transfer may run at a time"));
    } else if (to == self) {
      done.complete(null);
    } else if (attendance.silentNanos(to) > electionNanos) {
      done.completeExceptionally(
          new ConsensusException(Kind.TIMED_OUT, "the target member cannot reach the database"));
    } else {
      transfer = new Transfer(to, status.leadership().term(), nowNanos + 2 * electionNanos, done);
      transferIndex = 0;
    }
  }

  /**
   * Completes the leadership transfer once the target member knows that it leads. Fails the
   * transfer if the deadline has passed.
   */
  void followTransfer(Head head, long nowNanos) {
    Transfer wanted = transfer;
    if (wanted == null) {
      return;
    }
    if (transferIndex == 0 && head.leader() == wanted.to) {
      transferIndex = head.index();
    }
    if (transferIndex != 0 && attendance.held(wanted.to) >= transferIndex) {
      transfer = null;
      wanted.done.complete(null);
    } else if (nowNanos - wanted.deadlineNanos >= 0) {
      failTransfer(Kind.TIMED_OUT, "the target member did not take over in time");
    }
  }

  void failTransfer(Kind kind, String message) {
    Transfer wanted = transfer;
    transfer = null;
    if (wanted != null) {
      wanted.done.completeExceptionally(new ConsensusException(kind, message));
    }
  }
}
