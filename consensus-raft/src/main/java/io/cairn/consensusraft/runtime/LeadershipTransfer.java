// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.OnLane;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The pending transfer of leadership, if any. */
@OnLane("raft")
final class LeadershipTransfer {
  private record Pending(long to, long deadline, CompletableFuture<Void> future) {}

  private final RaftCore core;
  private final long timeoutNanos;
  private @Nullable Pending pending;
  private boolean handingOver;
  private long stopDeadline;

  LeadershipTransfer(RaftCore core, long timeoutNanos) {
    this.core = core;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Accepts a request, which supersedes any older request.
   *
   * @return whether the core has to begin the transfer
   */
  boolean begin(RaftRequests.Transfer asked, long now) {
    if (core.role().kind() != RoleKind.LEADER) {
      refuse(asked.future(), "this member is not the leader");
      return false;
    }
    if (!core.configuration().isVoter(asked.to())) {
      refuse(asked.future(), "member " + Long.toHexString(asked.to()) + " is not a voter");
      return false;
    }
    if (asked.to() == core.self()) {
      asked.future().complete(null);
      return false;
    }
    giveUp();
    pending = new Pending(asked.to(), now + timeoutNanos, asked.future());
    return true;
  }

  /**
   * Starts a leadership transfer before shutdown. The target is the voter that can take over
   * soonest.
   *
   * @return that voter, or 0 if this member does not lead or no voter can take over
   */
  long transferBeforeStop(long now) {
    if (core.role().kind() != RoleKind.LEADER) {
      return 0;
    }
    long successor = core.successor();
    stopDeadline = now + timeoutNanos;
    handingOver = successor != 0;
    return successor;
  }

  /** Whether shutdown must still wait for the leadership transfer. The wait has a timeout. */
  boolean holdsStop(long now) {
    long leader = core.role().leader();
    handingOver &= (leader == 0 || leader == core.self()) && stopDeadline - now > 0;
    return handingOver;
  }

  void leaderIs(long leader) {
    Pending transfer = pending;
    if (transfer != null && leader == transfer.to) {
      pending = null;
      transfer.future.complete(null);
    }
  }

  void expire(long now) {
    Pending transfer = pending;
    if (transfer != null && transfer.deadline - now <= 0) {
      giveUp();
    }
  }

  void giveUp() {
    Pending transfer = pending;
    if (transfer != null) {
      pending = null;
      transfer.future.completeExceptionally(
          new ConsensusException(
              ConsensusException.Kind.TIMED_OUT, "the leadership transfer timed out"));
    }
  }

  private static void refuse(CompletableFuture<Void> future, String reason) {
    future.completeExceptionally(
        new ConsensusException(ConsensusException.Kind.TRANSFER_REFUSED, reason));
  }
}
