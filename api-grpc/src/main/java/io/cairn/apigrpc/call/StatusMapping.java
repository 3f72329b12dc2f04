// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.store.Reason;
import io.grpc.Status;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps each reason for refusing a request to the gRPC status code and message that etcd 3.7 sends.
 *
 * <p>Clients of every language inspect the messages, and several clients compare them for equality.
 * The messages must therefore match etcd's exactly. Like etcd, this class sends {@link
 * Reason.TooManyRequests} and {@link Reason.NotEnoughStarted} as {@code UNKNOWN}, although etcd
 * declares other codes for them. Messages that etcd does not have begin with {@code cairn:}.
 */
public final class StatusMapping {

  private StatusMapping() {}

  /** Returns the gRPC status for a request that the store refused with {@code reason}. */
  public static Status of(Reason reason) {
    return switch (reason) {
      case Reason.KeyMissing _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: key is not provided");
      case Reason.KeyNotFound _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: key not found");
      case Reason.ValueProvided _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: value is provided");
      case Reason.LeaseProvided _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: lease is provided");
      case Reason.TooManyOperations _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: too many operations in txn request");
      case Reason.DuplicateKey _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: duplicate key given in txn request");
      case Reason.InvalidSort _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid sort option");
      case Reason.Compacted _ ->
          Status.OUT_OF_RANGE.withDescription(
              "etcdserver: mvcc: required revision has been compacted");
      case Reason.FutureRevision _ ->
          Status.OUT_OF_RANGE.withDescription(
              "etcdserver: mvcc: required revision is a future revision");
      case Reason.NoSpace _ ->
          Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
      case Reason.RequestTooLarge _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large");
      case Reason.TooManyRequests _ ->
          Status.UNKNOWN.withDescription("etcdserver: too many requests");
      case Reason.StreamCannotSort _ ->
          Status.UNIMPLEMENTED.withDescription("RangeStream does not support custom sort orders");
      case Reason.StreamCannotFilter _ ->
          Status.UNIMPLEMENTED.withDescription("RangeStream does not support revision filters");
      case Reason.ClientMemoryExhausted _ ->
          Status.UNAVAILABLE.withDescription(
              "cairn: this member has no memory for more requests or watchers of this connection");
      case Reason.ResponsesExhausted _ ->
          Status.RESOURCE_EXHAUSTED.withDescription("cairn: too many large responses in flight");
      case Reason.AnswerTooLarge _ ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "cairn: the request was executed, but its response is too large");

      case Reason.IndexFull _ ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "cairn: the key index has reached its memory limit; delete keys and compact");
      case Reason.TooManyAlarms _ ->
          Status.RESOURCE_EXHAUSTED.withDescription("cairn: too many alarms; disarm some first");
      case Reason.TooManyMembers _ ->
          Status.RESOURCE_EXHAUSTED.withDescription("cairn: too many members in the cluster");
      case Reason.TooManyLeases _ ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "cairn: too many leases for the memory budget of this member");
      case Reason.LeaseNotFound _ ->
          Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
      case Reason.LeaseExists _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: lease already exists");
      case Reason.LeaseTtlTooLarge _ ->
          Status.OUT_OF_RANGE.withDescription("etcdserver: too large lease TTL");
      case Reason.NotPrimaryLessor _ -> Status.UNKNOWN.withDescription("not a primary lessor");

      case Reason.WatchRangeEmpty _ ->
          Status.INVALID_ARGUMENT.withDescription("mvcc: watcher range is empty");
      case Reason.WatchIdDuplicate _ ->
          Status.INVALID_ARGUMENT.withDescription(
              "mvcc: duplicate watch ID provided on the WatchStream");
      case Reason.WatchCanceled _ -> Status.CANCELLED.withDescription("etcdserver: watch canceled");

      case Reason.RootUserMissing _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: root user does not exist");
      case Reason.RootRoleMissing _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: root user does not have root role");
      case Reason.UserExists _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: user name already exists");
      case Reason.UserEmpty _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");
      case Reason.UserNotFound _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: user name not found");
      case Reason.RoleExists _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: role name already exists");
      case Reason.RoleNotFound _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: role name not found");
      case Reason.RoleEmpty _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: role name is empty");
      case Reason.AuthenticationFailed _ ->
          Status.INVALID_ARGUMENT.withDescription(
              "etcdserver: authentication failed, invalid user ID or password");
      case Reason.PasswordGivenForNoPasswordUser _ ->
          Status.UNKNOWN.withDescription(
              "auth: authentication failed, password was given for no password user");
      case Reason.PasswordTooLong _ ->
          Status.UNKNOWN.withDescription("bcrypt: password length exceeds 72 bytes");
      case Reason.PermissionNotGiven _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: permission not given");
      case Reason.PermissionDenied _ ->
          Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");
      case Reason.RoleNotGranted _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: role is not granted to the user");
      case Reason.PermissionNotGranted _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: permission is not granted to the role");
      case Reason.AuthNotEnabled _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled");
      case Reason.InvalidAuthToken _ ->
          Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
      case Reason.InvalidAuthManagement _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid auth management");
      case Reason.AuthRevisionOld _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old");
      case Reason.TokensNotSignedHere _ ->
          Status.UNKNOWN.withDescription("auth: token signing attempted with verify-only key");
      case Reason.AuthStoreFull _ ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "cairn: users, roles and permissions have reached their memory limit; delete some, "
                  + "or raise --memory-budget on every member");
      case Reason.AuthRecordTooLarge _ ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "cairn: a user or role is limited to 8 MiB; spread the grants over several roles");
      case Reason.AuthNotKnownToAll _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "cairn: not all members are known to support users and roles; start or"
                  + " upgrade all members first");

      case Reason.MemberExists _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: member ID already exist");
      case Reason.PeerUrlExists _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: Peer URLs already exists");
      case Reason.NotEnoughStarted _ ->
          Status.UNKNOWN.withDescription(
              "etcdserver: re-configuration failed due to not enough started members");
      case Reason.UnhealthyCluster _ ->
          Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster");
      case Reason.BadMemberUrls _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: given member URLs are invalid");
      case Reason.MemberNotFound _ ->
          Status.NOT_FOUND.withDescription("etcdserver: member not found");
      case Reason.MemberNotLearner _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: can only promote a learner member");
      case Reason.LearnerNotReady _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: can only promote a learner member which is in sync with leader");
      case Reason.TooManyLearners _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: too many learner members in cluster");
      case Reason.NotSupportedForLearner _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");
      case Reason.BadLeaderTransferee _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: bad leader transferee");

      case Reason.NoLeader _ -> Status.UNAVAILABLE.withDescription("etcdserver: no leader");
      case Reason.NotLeader _ ->
          Status.FAILED_PRECONDITION.withDescription("etcdserver: not leader");
      case Reason.LeaderChanged _ ->
          Status.UNAVAILABLE.withDescription("etcdserver: leader changed");
      case Reason.Stopped _ -> Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
      case Reason.TimedOut timedOut -> timedOut(timedOut.cause());
      case Reason.DeadlineExceeded _ ->
          Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");
      case Reason.RequestCanceled _ ->
          Status.CANCELLED.withDescription("etcdserver: request canceled");
      case Reason.CallCanceled _ -> Status.CANCELLED.withDescription("context canceled");
      case Reason.ProposalDropped _ -> Status.UNKNOWN.withDescription("raft proposal dropped");
      case Reason.CorruptCluster _ ->
          Status.DATA_LOSS.withDescription("etcdserver: corrupt cluster");
      case Reason.InvalidClientApiVersion _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid client api version");

      case Reason.DowngradeVersionMalformed _ ->
          Status.INVALID_ARGUMENT.withDescription(
              "etcdserver: wrong downgrade target version format");
      case Reason.DowngradeVersionInvalid _ ->
          Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid downgrade target version");
      case Reason.DowngradeInProgress _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: cluster has a downgrade job in progress");
      case Reason.ClusterVersionUnknown _ ->
          Status.FAILED_PRECONDITION.withDescription(
              "etcdserver: cluster version not found during downgrade");
      case Reason.UnknownAction _ -> Status.UNKNOWN.withDescription("etcdserver: unknown method");

      case Reason.Refused refused ->
          Status.Code.valueOf(refused.code().name())
              .toStatus()
              .withDescription("cairn: refused: " + refused.message());
      case Reason.NotBuiltIn missing ->
          Status.UNIMPLEMENTED.withDescription(
              "cairn: this distribution was built without '" + missing.feature() + "'");
      case Reason.Internal internal ->
          Status.INTERNAL.withDescription("cairn: internal error (" + internal.what() + ")");
    };
  }

  private static Status timedOut(Reason.TimedOut.Cause cause) {
    return switch (cause) {
      case NONE -> Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
      case LEADER_FAILURE ->
          Status.UNAVAILABLE.withDescription(
              "etcdserver: request timed out, possibly due to previous leader failure");
      case CONNECTION_LOST ->
          Status.UNAVAILABLE.withDescription(
              "etcdserver: request timed out, possibly due to connection lost");
      case APPLIED_INDEX ->
          Status.UNAVAILABLE.withDescription(
              "etcdserver: request timed out, waiting for the applied index took too long");
      case LEADER_TRANSFER ->
          Status.UNKNOWN.withDescription(
              "etcdserver: request timed out, leader transfer took too long");
    };
  }

  /**
   * Returns the {@code cancel_reason} for a watcher that could not be created or has ended.
   *
   * <p>Access control errors are formatted like a gRPC status in Go. As in etcd, a refusal that has
   * no specific text is reported as "permission denied".
   */
  public static String watchCancelReason(Reason reason) {
    return switch (reason) {
      case Reason.Compacted _,
          Reason.WatchRangeEmpty _,
          Reason.WatchIdDuplicate _,
          Reason.ClientMemoryExhausted _ ->
          text(of(reason));
      case Reason.InvalidAuthToken _,
          Reason.AuthRevisionOld _,
          Reason.UserEmpty _,
          Reason.Refused _ ->
          printedByGo(of(reason));
      default -> printedByGo(of(new Reason.PermissionDenied()));
    };
  }

  private static String printedByGo(Status status) {
    // Spell the status code in camel case, as Go does.
    String code =
        Stream.of(status.getCode().name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return "rpc error: code = " + code + " desc = " + text(status);
  }

  private static String text(Status status) {
    String description = status.getDescription();
    return description == null ? "" : description;
  }

  /**
   * The status of a watch stream that has failed. An internal error becomes {@code UNAVAILABLE}, so
   * that clients resume the watch.
   */
  public static Status ofBrokenWatch(Status status) {
    return status.getCode() == Status.Code.INTERNAL
        ? Status.UNAVAILABLE.withDescription(status.getDescription())
        : status;
  }

  /**
   * Returns the status for a watch response that cannot be finished: part of it has been sent, but
   * the remaining events cannot be read from the store.
   */
  public static Status watchInterrupted() {
    return Status.UNAVAILABLE.withDescription(
        "cairn: the events were compacted while they were being sent");
  }

  /**
   * Returns the error message for {@code reason} without the status code. {@code
   * StatusResponse.errors} uses this form.
   */
  public static String textOf(Reason reason) {
    return text(of(reason));
  }

  /**
   * Whether {@code reason} depends on a plugin, the member's state or the call's metadata, rather
   * than on the request. etcd checks such conditions before it calls a service, so the status code
   * is the same for all services.
   */
  public static boolean concernsEveryCall(Reason reason) {
    return reason instanceof Reason.NotSupportedForLearner
        || reason instanceof Reason.Refused
        || reason instanceof Reason.NoLeader
        || reason instanceof Reason.ClientMemoryExhausted;
  }

  /** Returns the status after which etcd's Go client repeats any request, at its next endpoint. */
  public static Status redirected() {
    return Status.DEADLINE_EXCEEDED.withDescription(
        "cairn: this member cannot serve, and has not executed the request");
  }

  /** Returns the status after which etcd's Go client opens a stream again, at its next endpoint. */
  public static Status streamRedirected() {
    return Status.UNAVAILABLE.withDescription(redirected().getDescription());
  }

  /** Returns the status for an error that has no specific code in etcd. */
  static Status unknown(@Nullable String text) {
    return Status.UNKNOWN.withDescription(text);
  }

  /** Returns the status for a request that cannot be decoded as the method's request type. */
  static Status malformed(String what) {
    return Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + what);
  }

  /** Returns the status for a request message that exceeds the size limit. */
  public static Status messageTooLarge(long bytes, long bytesMax) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + bytes + " vs. " + bytesMax + ")");
  }

  /** Returns the status for a request message that exceeds the size limit after decompression. */
  public static Status inflatedMessageTooLarge(int bytesMax) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message after decompression larger than max " + bytesMax);
  }

  /** Returns the status for a response that is too large for a gRPC message. */
  public static Status replyTooLarge(long bytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: trying to send message larger than max ("
            + bytes
            + " vs. "
            + Integer.MAX_VALUE
            + ")");
  }

  /** The status for a call that needs one request but ended without a request. */
  public static Status noRequest() {
    return Status.INTERNAL.withDescription("the call ended without a request");
  }

  /** The status for a call that needs one request but received a second request. */
  public static Status moreThanOneRequest() {
    return Status.INTERNAL.withDescription("the call has more than one request");
  }

  /** Returns the status for a call to an unknown service. */
  static Status unknownService(String service) {
    return Status.UNIMPLEMENTED.withDescription("unknown service " + service);
  }

  /** Returns the status for a call to a method that the service does not have. */
  static Status unknownMethod(String service, String method) {
    return Status.UNIMPLEMENTED.withDescription(
        "unknown method " + method + " for service " + service);
  }

  /** The status for a path that does not consist of a service name and a method name. */
  static Status malformedMethodName(String path) {
    return Status.UNIMPLEMENTED.withDescription("malformed method name: \"" + path + "\"");
  }

  /** Returns the status for a request that does not have a gRPC content type. */
  static Status invalidContentType(String type) {
    return Status.INVALID_ARGUMENT.withDescription(
        "invalid gRPC request content-type \"" + type + "\"");
  }

  /** Returns the status for a call whose HTTP method is not POST. */
  static Status invalidHttpMethod(String method) {
    return Status.INTERNAL.withDescription(
        "a gRPC request needs the method POST, not \"" + method + "\"");
  }

  /** Returns the status for a malformed {@code grpc-timeout} header. */
  static Status malformedTimeout(String text) {
    return Status.INTERNAL.withDescription("malformed grpc-timeout: \"" + text + "\"");
  }

  /** Returns the status for a call that uses a compression format other than gzip. */
  static Status unknownEncoding(String name) {
    return Status.UNIMPLEMENTED.withDescription(
        "grpc: Decompressor is not installed for grpc-encoding \"" + name + "\"");
  }

  /** The status for a message whose first byte is not valid for the call's encoding. */
  static Status unknownMessageFormat(int format) {
    return Status.INTERNAL.withDescription("grpc: received unexpected payload format " + format);
  }

  /** Returns the status for a health check of an unknown service. */
  public static Status unknownHealthService() {
    return Status.NOT_FOUND.withDescription("unknown service");
  }
}
