// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.PeerHealth;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Transfers leadership from this member to another. */
@ThreadSafe
final class LeaderTransfer {
  private static final Reason TOO_LONG = new Reason.TimedOut(Reason.TimedOut.Cause.LEADER_TRANSFER);

  private final MemberStatus memberStatus;
  private final Consensus consensus;
  private final PeerHealth health;
  private final EventLog log;

  LeaderTransfer(MemberStatus memberStatus, Consensus consensus, PeerHealth health, EventLog log) {
    this.memberStatus = memberStatus;
    this.consensus = consensus;
    this.health = health;
    this.log = log;
  }

  /**
   * Before this member stops, transfers leadership to the connected voter with the longest log.
   * Completes at once if this member does not lead or no voter is connected.
   */
  CompletionStage<Void> beforeStop() {
    ConsensusStatus status = consensus.status();
    if (!memberStatus.leadership().self()) {
      log.info("skipped leadership transfer; local server is not leader");
      return CompletableFuture.completedFuture(null);
    }
    if (status.configuration().voters().size() == 1) {
      log.info("skipped leadership transfer because this member is the only voter");
      return CompletableFuture.completedFuture(null);
    }
    Long successor =
        status.configuration().voters().stream()
            .filter(voter -> voter != memberStatus.memberId())
            .filter(voter -> health.connectedNanos(voter) != PeerHealth.DISCONNECTED)
            .max(Comparator.comparingLong(consensus::acknowledgedIndex))
            .orElse(null);
    if (successor == null) {
      log.warn("skipped leadership transfer; no other voting member is connected");
      return CompletableFuture.completedFuture(null);
    }
    log.info(
        "leadership transfer starting",
        field("local-member-id", MemberIds.text(memberStatus.memberId())),
        field("transferee-member-id", MemberIds.text(successor)));
    return consensus
        .transferLeadership(successor)
        .thenRun(() ->
            log.info(
                "leadership transfer finished",
                field("former-leader-member-id", MemberIds.text(memberStatus.memberId())),
                field("current-leader-member-id", MemberIds.text(successor))));
  }

  /**
   * Transfers leadership to {@code target}. The future completes when that member is the leader,
   * and fails if the client's call ends first.
   */
  CompletableFuture<Void> to(long target, Caller.Call call) {
    if (!memberStatus.leadership().self()) {
      return StoreFutures.refused(new Reason.NotLeader());
    }
    if (!consensus.status().configuration().isVoter(target)) {
      return StoreFutures.refused(new Reason.BadLeaderTransferee());
    }
    if (target == memberStatus.memberId()) {
      return CompletableFuture.completedFuture(null);
    }
    log.info(
        "transferring leadership at a client's request",
        field("transferee-member-id", MemberIds.text(target)));
    CompletableFuture<Void> result = new CompletableFuture<>();
    call.onEnd(() -> result.completeExceptionally(new StoreException(TOO_LONG)));
    var _ =
        consensus
            .transferLeadership(target)
            .whenComplete((done, failure) -> {
              if (failure == null) {
                result.complete(null);
              } else {
                result.completeExceptionally(new StoreException(reasonOf(failure)));
              }
            });
    return result;
  }

  private static Reason reasonOf(Throwable failure) {
    Throwable cause = StoreFutures.cause(failure);
    if (!(cause instanceof ConsensusException refused)) {
      return new Reason.Internal(cause.toString());
    }
    return switch (refused.kind()) {
      case TIMED_OUT -> TOO_LONG;
      case TRANSFER_REFUSED -> new Reason.BadLeaderTransferee();
      case LEADER_CHANGED -> new Reason.LeaderChanged();
      case STOPPED -> new Reason.Stopped();
      case LOG -> new Reason.Internal(refused.toString());
    };
  }
}
