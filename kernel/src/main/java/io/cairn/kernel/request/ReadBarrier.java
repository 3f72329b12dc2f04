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
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Provides a state for linearizable reads. That state includes every write acknowledged before the
 * call.
 */
@ThreadSafe
public final class ReadBarrier {
  private final Consensus consensus;
  private final StatePublisher statePublisher;

  /**
   * Creates a barrier that gets the read index from {@code consensus}, and waits until {@code
   * statePublisher} has reached that index.
   */
  public ReadBarrier(Consensus consensus, StatePublisher statePublisher) {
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
    return pass(Caller.Call.ENDLESS);
  }

  /**
   * Waits until a linearizable read is possible, and provides the state to read. The future
   * completes on the executor of {@code call}, so that reads do not occupy the apply lane or the
   * consensus lanes. Any failure is a {@link StoreException}. If the call ends during the wait, the
   * future may fail with {@link Reason.CallCanceled}.
   */
  public CompletableFuture<State> pass(Caller.Call call) {
    Executor executor = call.executor();
    State now = tryPass();
    if (now != null) {
      return CompletableFuture.completedFuture(now);
    }
    CompletableFuture<State> passed = new CompletableFuture<>();
    consensus
        .readIndex()
        .whenComplete((index, failure) -> {
          if (failure != null) {
            StoreException refusal = new StoreException(reasonOf(failure));
            executor.execute(() -> passed.completeExceptionally(refusal));
          } else {
            // If the call ends during the wait, fail the future instead of leaving it pending.
            // Resources such as the memory of a large request are released only when the future
            // completes.
            statePublisher.whenApplied(
                Math.max(index, statePublisher.exposedIndex()),
                call::ended,
                state -> executor.execute(() -> passed.complete(state)),
                () -> executor.execute(() -> passed.completeExceptionally(canceled())));
          }
        });
    return passed;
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
