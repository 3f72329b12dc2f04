// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * A request failed. The message says what was attempted and why it failed. The request had no
 * effect, unless this is an {@link OutcomeUnknownException}.
 */
public sealed class CairnException extends RuntimeException permits OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // Exceptions are not serialized here.
  private final Reason reason;

  private final boolean isRetryable;

  CairnException(String message, Reason reason, boolean isRetryable) {
    super(message);
    this.reason = reason;
    this.isRetryable = isRetryable;
  }

  private static CairnException create(
      String action, String why, Reason reason, boolean isOutcomeUnknown, boolean isRetryable) {
    String message = "cannot " + action + ": " + why;
    return isOutcomeUnknown
        ? new OutcomeUnknownException(message, reason, isRetryable)
        : new CairnException(message, reason, isRetryable);
  }

  /**
   * Converts the failure of a future into a {@code CairnException} that has the caller's stack
   * trace.
   */
  static CairnException of(String action, Throwable failure, boolean isWrite) {
    return switch (unwrap(failure)) {
      case StoreException refusal -> refused(action, refusal, isWrite);
      case CairnException known ->
          new CairnException(String.valueOf(known.getMessage()), known.reason, known.isRetryable);
      case Throwable other -> {
        var internal =
            refused(action, new StoreException(new Reason.Internal(other.toString())), isWrite);
        internal.initCause(other);
        yield internal;
      }
    };
  }

  static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return isWrapper && cause != null ? unwrap(cause) : failure;
  }

  private static CairnException refused(String action, StoreException refusal, boolean isWrite) {
    Reason reason = refusal.reason();
    boolean isUnknown = isWrite && mayFollowExecution(reason);
    return create(
        action, String.valueOf(refusal.getMessage()), reason, isUnknown, isTemporary(reason));
  }

  CairnException withUnknownOutcome() {
    return new OutcomeUnknownException(String.valueOf(getMessage()), reason, isRetryable);
  }

  static CairnException leaseLost(String action) {
    return create(
        action, "its lease has expired or was revoked", new Reason.LeaseNotFound(), false, false);
  }

  static CairnException timedOut(String action, String why) {
    return create(action, why, new Reason.TimedOut(Reason.TimedOut.Cause.NONE), false, true);
  }

  /** Whether the store lacks the history that a watch needs. */
  boolean isGap() {
    return reason instanceof Reason.Compacted || reason instanceof Reason.FutureRevision;
  }

  static CairnException closed(String action, boolean isOutcomeUnknown) {
    return create(action, "the client is closed", new Reason.Stopped(), isOutcomeUnknown, false);
  }

  /** Creates the exception for an interrupted call, and restores the thread's interrupt status. */
  static CairnException interrupted(String action, boolean isOutcomeUnknown) {
    Thread.currentThread().interrupt();
    return create(
        action,
        "the thread was interrupted",
        new Reason.RequestCanceled(),
        isOutcomeUnknown,
        false);
  }

  private static boolean mayFollowExecution(Reason reason) {
    return reason instanceof Reason.TimedOut
        || reason instanceof Reason.DeadlineExceeded
        || reason instanceof Reason.Stopped
        || reason instanceof Reason.AnswerTooLarge
        || reason instanceof Reason.Internal;
  }

  private static boolean isTemporary(Reason reason) {
    return reason instanceof Reason.TimedOut
        || reason instanceof Reason.DeadlineExceeded
        || reason instanceof Reason.Stopped
        || reason instanceof Reason.NoLeader
        || reason instanceof Reason.NotLeader
        || reason instanceof Reason.NotPrimaryLessor
        || reason instanceof Reason.LeaderChanged
        || reason instanceof Reason.ProposalDropped
        || reason instanceof Reason.TooManyRequests
        || reason instanceof Reason.ResponsesExhausted
        || reason instanceof Reason.ClientMemoryExhausted
        || (reason instanceof Reason.Refused refused
            && (refused.code() == Refusal.UNAVAILABLE
                || refused.code() == Refusal.RESOURCE_EXHAUSTED));
  }

  /**
   * The machine-readable cause. It is {@link Reason.RequestCanceled} after an interrupt, and {@link
   * Reason.Stopped} if the client is closed. On a cluster, it is {@link Reason.NoLeader} if no
   * member is available, and {@link Reason.TimedOut} if a request was sent but has no response.
   */
  public Reason reason() {
    return reason;
  }

  /** Whether a write may have taken effect, or may still do so. If false, nothing has changed. */
  public boolean isOutcomeUnknown() {
    return this instanceof OutcomeUnknownException;
  }

  /**
   * Whether the same request may succeed later, for example after an election. Check {@link
   * #isOutcomeUnknown} before repeating a write that is not idempotent.
   */
  public boolean isRetryable() {
    return isRetryable;
  }
}
