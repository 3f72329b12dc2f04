// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import org.jspecify.annotations.Nullable;

/** A step has failed. Unless the failure is permanent, the step may succeed when it is repeated. */
final class StepFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // Exceptions are not serialized here.
  private final @Nullable Reason reason;

  private final boolean isPermanent;

  StepFailure(String message) {
    this(message, null, false);
  }

  StepFailure(String message, Reason reason) {
    this(message + advice(reason), reason, isPermanent(reason));
  }

  private StepFailure(String message, @Nullable Reason reason, boolean isPermanent) {
    super(message);
    this.reason = reason;
    this.isPermanent = isPermanent;
  }

  static StepFailure permanent(String message) {
    return new StepFailure(message, null, true);
  }

  /**
   * The leader of etcd 3.4 describes leases from its applied state, which may be behind that of a
   * follower.
   */
  static StepFailure unappliedGrant(long lease) {
    return new StepFailure("a leader has not yet applied the grant of lease %x".formatted(lease));
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  @Nullable Reason reason() {
    return reason;
  }

  /**
   * Whether only other options can help. The command outlasts all other failures, because the
   * target's leases expire without it.
   */
  boolean isPermanent() {
    return isPermanent;
  }

  /** Whether a write will be refused for this reason until the target's operator acts. */
  static boolean needsOperator(Reason reason) {
    return reason instanceof Reason.Refused refused
        ? refused.code() != Refusal.UNAVAILABLE
        : reason instanceof Reason.RequestTooLarge
            || reason instanceof Reason.TooManyOperations
            || reason instanceof Reason.NoSpace
            || reason instanceof Reason.IndexFull
            || reason instanceof Reason.PermissionDenied;
  }

  private static boolean isPermanent(Reason reason) {
    return reason instanceof Reason.AuthenticationFailed
        || reason instanceof Reason.PermissionDenied
        || reason instanceof Reason.UserEmpty
        || reason instanceof Reason.UserNotFound
        || reason instanceof Reason.NotBuiltIn;
  }

  private static String advice(Reason reason) {
    return switch (reason) {
      case Reason.PermissionDenied _, Reason.UserEmpty _, Reason.UserNotFound _ ->
          "; --from-user and --to-user, or the certificates, must name users with the role root";
      case Reason.RequestTooLarge _ -> "; restart its members with a larger --max-request-bytes";
      case Reason.TooManyOperations _ -> "; restart its members with a larger --max-txn-ops";
      case Reason.NoSpace _ ->
          "; restart its members with a larger --quota-backend-bytes, and disarm its alarm";
      case Reason.IndexFull _ -> "; restart its members with a larger --index-memory-limit";
      case Reason.Refused refused when needsOperator(refused) ->
          "; if a plugin refuses this, restart its members without that plugin, or with settings"
              + " that allow it";
      default -> "";
    };
  }
}
