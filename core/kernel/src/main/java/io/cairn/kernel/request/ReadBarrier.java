// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides a state for linearizable reads. That state includes every write acknowledged before the
 * call.
 */
@ThreadSafe
public final class ReadBarrier {
  /** The number of leaders that a read tries. Each may take the request timeout. */
  private static final int LEADERS_MAX = 3;

  private final Consensus consensus;
  private final MemberStatus memberStatus;
  private final StatePublisher statePublisher;

  // Written by the availability lane. Either source gives a right index.
  private volatile @Nullable Supplier<CompletionStage<Long>> detour;

  /**
   * Creates a barrier that gets the read index from {@code consensus}, and waits until {@code
   * statePublisher} has reached that index.
   */
  public ReadBarrier(
      Consensus consensus, StatePublisher statePublisher, MemberStatus memberStatus) {
    this.memberStatus = memberStatus;
    this.consensus = consensus;
    this.statePublisher = statePublisher;
  }

  /**
   * Returns a state for a linearizable read if no waiting is needed, for example because this
   * member is the only voter. Otherwise returns null.
   */
  public @Nullable State tryPass() {
    long index = consensus.tryReadIndex();
    if (index == Consensus.NO_INDEX) {
      return null;
    }
    long needed = Math.max(index, statePublisher.exposedIndex());
    State state = statePublisher.state();
    return state.appliedIndex() >= needed ? state : null;
  }

  /**
   * Waits until a linearizable read is possible, and provides the state to read. This overload is
   * for the member's internal reads. The future completes on the apply lane or on a consensus lane.
   */
  public CompletableFuture<State> pass() {
    State now = tryPass();
    return now != null
        ? CompletableFuture.completedFuture(now)
        : await(consensus.readIndex(), Caller.Call.ENDLESS, 1, new CompletableFuture<>());
  }

  /**
   * Waits until a linearizable read is possible, and provides the state to read. The future
   * completes on the caller's executor, so that reads do not occupy the apply lane or the consensus
   * lanes. Any failure is a {@link StoreException}. If the call ends during the wait, the future
   * may fail with {@link Reason.CallCanceled}.
   */
  public CompletableFuture<State> pass(Caller caller) {
    State now = tryPass();
    if (now != null) {
      return CompletableFuture.completedFuture(now);
    }
    Reason refusal = memberStatus.availability().refusalOfRequest(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    Supplier<CompletionStage<Long>> indexes = detour;
    // A caller that requires a leader wants to learn of its loss.
    CompletableFuture<State> reached =
        await(
            indexes == null ? consensus.readIndex() : indexes.get(),
            caller.call(),
            caller.requireLeader() ? 1 : LEADERS_MAX,
            new CompletableFuture<>());
    memberStatus.waiting().add(WaitingRequests.Kind.READ, caller, reached);
    CompletableFuture<State> passed = new CompletableFuture<>();
    var _ =
        reached.whenComplete(
            (_, _) -> caller.call().executor().execute(() -> StoreFutures.relay(reached, passed)));
    return passed;
  }

  /** Gives clients another source of read indexes while consensus is slow. Null ends that. */
  public void detour(@Nullable Supplier<CompletionStage<Long>> indexes) {
    detour = indexes;
  }

  /** Completes and returns {@code reached}, after asking at most {@code leaders} leaders. */
  private CompletableFuture<State> await(
      CompletionStage<Long> readIndex,
      Caller.Call call,
      int leaders,
      CompletableFuture<State> reached) {
    readIndex.whenComplete((index, failure) -> {
      if (failure == null) {
        // If the call ends during the wait, fail the future instead of leaving it pending.
        // Resources such as the memory of a large request are released only when the future
        // completes.
        statePublisher.whenApplied(
            Math.max(index, statePublisher.exposedIndex()),
            () -> reached.isDone() || call.ended(),
            reached::complete,
            () -> reached.completeExceptionally(canceled()));
      } else if (mayRepeat(reasonOf(failure)) && leaders > 1 && !reached.isDone()) {
        var _ = await(consensus.readIndex(), call, leaders - 1, reached);
      } else {
        reached.completeExceptionally(new StoreException(reasonOf(failure)));
      }
    });
    return reached;
  }

  /** On a member that cannot serve, {@link WaitingRequests} decides when a read has timed out. */
  private boolean mayRepeat(Reason reason) {
    return reason instanceof Reason.LeaderChanged
        || (reason instanceof Reason.TimedOut && !memberStatus.availability().isServing());
  }

  private static StoreException canceled() {
    return new StoreException(new Reason.CallCanceled());
  }

  private static Reason reasonOf(Throwable failure) {
    Throwable cause = StoreFutures.cause(failure);
    if (!(cause instanceof ConsensusException refused)) {
      return new Reason.Internal(cause.toString());
    }
    return switch (refused.kind()) {
      case LEADER_CHANGED -> new Reason.LeaderChanged();
      case TIMED_OUT -> new Reason.TimedOut(Reason.TimedOut.Cause.NONE);
      case STOPPED -> new Reason.Stopped();
      case TRANSFER_REFUSED, LOG -> new Reason.Internal(refused.toString());
    };
  }
}
