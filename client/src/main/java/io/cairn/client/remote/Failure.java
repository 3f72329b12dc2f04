// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.grpc.Status;

/** Why an attempt failed, and what follows from that. */
record Failure(Kind kind, Reason reason, String message) {
  enum Kind {
    /** The member has decided, and another attempt would not help. */
    FINAL,
    /** The request was not executed, and may succeed with a new token. */
    STALE_TOKEN,
    /** The request was not executed, and may succeed later. */
    BUSY,
    /** The member lacks memory, or a policy limits the client. Only a read is repeated. */
    OVERLOADED,
    /** The request was not executed, and may succeed at another member. */
    UNAVAILABLE,
    /** The request may have been executed. The member may have failed. */
    INDEFINITE
  }

  static final Failure CANCELLED =
      new Failure(Kind.FINAL, new Reason.RequestCanceled(), "the caller cancelled the request");
  static final Failure CLOSED =
      new Failure(Kind.FINAL, new Reason.Stopped(), "the client is closed");

  /**
   * Interprets a call's status. An unrecognized error is indefinite if the request may have left
   * this process.
   */
  static Failure of(Endpoint endpoint, Status status, boolean mayBeSent) {
    Reason reason = Reasons.find(status);
    if (reason != null) {
      return of(endpoint, reason);
    }
    String message = endpoint + " " + Diagnosis.of(endpoint, status, true);
    return mayBeSent ? indefinite(message) : unavailable(message);
  }

  static Failure of(Endpoint endpoint, Reason reason) {
    Kind kind = kindOf(reason);
    String message = String.valueOf(new StoreException(reason).getMessage());
    return switch (kind) {
      case FINAL, STALE_TOKEN, BUSY, OVERLOADED -> new Failure(kind, reason, message);
      case UNAVAILABLE -> unavailable(endpoint + " reports that " + message);
      case INDEFINITE -> indefinite(endpoint + " reports that " + message);
    };
  }

  static Failure unavailable(String message) {
    return new Failure(Kind.UNAVAILABLE, new Reason.NoLeader(), message);
  }

  static Failure indefinite(String message) {
    return new Failure(
        Kind.INDEFINITE, new Reason.TimedOut(Reason.TimedOut.Cause.CONNECTION_LOST), message);
  }

  static Failure ofClassPath(Throwable error) {
    return new Failure(
        Kind.FINAL, new Reason.Internal(error.toString()), Diagnosis.ofClassPath(error));
  }

  static Failure malformed(RuntimeException cause) {
    return new Failure(
        Kind.FINAL,
        new Reason.Internal(cause.toString()),
        "the response is malformed: " + cause.getMessage());
  }

  boolean blamesMember() {
    return kind == Kind.UNAVAILABLE || kind == Kind.INDEFINITE;
  }

  StoreException toException() {
    return new StoreException(reason, message);
  }

  private static Kind kindOf(Reason reason) {
    return switch (reason) {
      case Reason.InvalidAuthToken() -> Kind.STALE_TOKEN;
      case Reason.AuthRevisionOld() -> Kind.STALE_TOKEN;
      case Reason.TooManyRequests() -> Kind.BUSY;
      case Reason.ResponsesExhausted() -> Kind.OVERLOADED;
      case Reason.ClientMemoryExhausted() -> Kind.OVERLOADED;
      case Reason.NoLeader() -> Kind.UNAVAILABLE;
      case Reason.ProposalDropped() -> Kind.UNAVAILABLE;
      case Reason.NotPrimaryLessor() -> Kind.UNAVAILABLE;
      case Reason.NotSupportedForLearner() -> Kind.UNAVAILABLE;
      case Reason.LeaderChanged() -> Kind.INDEFINITE;
      case Reason.Stopped() -> Kind.INDEFINITE;
      case Reason.TimedOut ignored -> Kind.INDEFINITE;
      case Reason.DeadlineExceeded() -> Kind.INDEFINITE;
      case Reason.RequestCanceled() -> Kind.INDEFINITE;
      case Reason.CallCanceled() -> Kind.INDEFINITE;
      case Reason.Refused refused
          when refused.code() == Refusal.RESOURCE_EXHAUSTED
              || refused.code() == Refusal.UNAVAILABLE ->
          Kind.OVERLOADED;
      default -> Kind.FINAL;
    };
  }
}
