// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.LateResultListener;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A proposal in flight and the future that its caller waits for. They are one object, to save an
 * allocation on every write. The outcome is stored when the proposal is applied. The future is
 * completed later, once the resulting state has been published.
 *
 * @param <R> the result
 */
public class PendingResult<R> extends CompletableFuture<R> implements Proposal {
  private final Bytes payload;
  final Caller.Call call;
  private final @Nullable TimeoutClassifier timeoutClassifier;
  // Owned by the apply lane until deliver().
  private @Nullable Object outcome;

  /** Creates a proposal whose log entry contains {@code payload}. */
  public PendingResult(Bytes payload) {
    this(payload, Caller.Call.ENDLESS, null);
  }

  /**
   * Creates a proposal whose log entry contains {@code payload}. If the proposal times out, {@code
   * timeoutClassifier} determines the probable cause.
   */
  PendingResult(Bytes payload, Caller.Call call, @Nullable TimeoutClassifier timeoutClassifier) {
    this.call = call;
    this.payload = payload;
    this.timeoutClassifier = timeoutClassifier;
  }

  @Override
  public final Bytes payload() {
    return payload;
  }

  /** Each connection has one memory account. The member's own writes share one too. */
  @Override
  public final Object client() {
    return call.memory();
  }

  /**
   * Decides whether this write may still be sent. It is asked before the write is proposed, and
   * whenever the write has waited. A caller that has got an error, has cancelled this future or has
   * left may since have written a newer value.
   */
  @Override
  public final boolean isRecalled() {
    return isDone() || call.isAbandoned() || (isHeld() && call.triesOtherMembers());
  }

  /**
   * Stores the result for {@link #deliver}. The result must be an {@code R}. Only the apply lane
   * may call this method.
   */
  public final void succeed(Object result) {
    outcome = result;
  }

  /** Stores a refusal for {@link #deliver}. Only the apply lane may call this method. */
  public final void refuse(StoreException refusal) {
    outcome = refusal;
  }

  /**
   * Completes the future with the stored outcome. Only the apply lane may call this method, and
   * only after it has published the new state.
   */
  public final void deliver() {
    applied();
    deliverUncounted();
  }

  /** Like {@link #deliver}, for a proposal that is counted when consensus drops it (C3). */
  @SuppressWarnings("unchecked") // Applying a command produces the result type that belongs to it.
  public final void deliverUncounted() {
    Object kept = outcome;
    outcome = null;
    switch (kept) {
      case null -> throw new InvariantViolation("a proposal was applied without an outcome");
      case StoreException refusal -> completeExceptionally(refusal);
      default -> {
        if (!complete((R) kept) && call instanceof LateResultListener listener) {
          listener.appliedLate(kept);
        }
      }
    }
  }

  /** A hook for metrics. It is called before the future is completed with a result or a refusal. */
  void applied() {}

  /** Called when the proposal has failed and, as far as this member knows, was not applied. */
  void failed() {}

  /** The error for a proposal that has reached no leader, and so had no effect. */
  Reason reasonWithoutLeader() {
    return new Reason.DeadlineExceeded();
  }

  @Override
  public final void dropped(DropReason reason) {
    failed();
    completeExceptionally(new StoreException(reasonOf(reason)));
  }

  /** Converts the cause of a dropped proposal to the error that the caller receives. */
  private Reason reasonOf(DropReason reason) {
    return switch (reason) {
      case OVERLOADED -> new Reason.TooManyRequests();
      case CHANGE_REFUSED, DROPPED -> new Reason.ProposalDropped();
      // The proposal certainly had no effect. It is still reported as a timeout, because etcd has
      // no better error code for a lost leader.
      case REPLACED -> new Reason.TimedOut(Reason.TimedOut.Cause.LEADER_FAILURE);
      case NO_LEADER -> call.isAbandoned() ? new Reason.RequestCanceled() : reasonWithoutLeader();
      case STOPPED -> new Reason.Stopped();
      case TIMED_OUT ->
          new Reason.TimedOut(
              timeoutClassifier == null ? Reason.TimedOut.Cause.NONE : timeoutClassifier.cause());
    };
  }
}
