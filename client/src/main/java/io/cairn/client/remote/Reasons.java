// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static java.util.Map.entry;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Reason.TimedOut.Cause;
import io.cairn.spi.store.Refusal;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the errors of etcd and Cairn. As for every etcd client, their texts are protocol. */
final class Reasons {
  private static final String POLICY = "cairn: refused: ";
  private static final Pattern PRINTED_STATUS =
      Pattern.compile("rpc error: code = (\\w+) desc = (.*)", Pattern.DOTALL);

  /** etcd's proxy forwards no request above its limit. A member's limit for responses is 2 GiB. */
  private static final Pattern TOO_LARGE_TO_FORWARD =
      Pattern.compile("trying to send message larger than max \\(\\d+ vs\\. (?!2147483647)\\d+\\)");

  private static final Map<String, Reason> BY_TEXT =
      Map.ofEntries(
          entry("etcdserver: key is not provided", new Reason.KeyMissing()),
          entry("etcdserver: key not found", new Reason.KeyNotFound()),
          entry("etcdserver: value is provided", new Reason.ValueProvided()),
          entry("etcdserver: lease is provided", new Reason.LeaseProvided()),
          entry("etcdserver: too many operations in txn request", new Reason.TooManyOperations()),
          entry("etcdserver: duplicate key given in txn request", new Reason.DuplicateKey()),
          entry("etcdserver: invalid sort option", new Reason.InvalidSort()),
          entry("etcdserver: mvcc: required revision has been compacted", new Reason.Compacted(0)),
          entry(
              "etcdserver: mvcc: required revision is a future revision",
              new Reason.FutureRevision()),
          entry("etcdserver: mvcc: database space exceeded", new Reason.NoSpace()),
          entry("etcdserver: request is too large", new Reason.RequestTooLarge()),
          entry("etcdserver: too many requests", new Reason.TooManyRequests()),
          entry("RangeStream does not support custom sort orders", new Reason.StreamCannotSort()),
          entry("RangeStream does not support revision filters", new Reason.StreamCannotFilter()),
          entry(
              "cairn: this member has no memory for more requests or watchers of this connection",
              new Reason.ClientMemoryExhausted()),
          entry("cairn: too many large responses in flight", new Reason.ResponsesExhausted()),
          entry(
              "cairn: the request was executed, but its response is too large",
              new Reason.AnswerTooLarge()),
          entry(
              "cairn: the key index has reached its memory limit; delete keys and compact",
              new Reason.IndexFull()),
          entry("cairn: too many alarms; disarm some first", new Reason.TooManyAlarms()),
          entry("cairn: too many members in the cluster", new Reason.TooManyMembers()),
          entry(
              "cairn: too many leases for the memory budget of this member",
              new Reason.TooManyLeases()),
          entry("etcdserver: requested lease not found", new Reason.LeaseNotFound()),
          entry("etcdserver: lease already exists", new Reason.LeaseExists()),
          entry("etcdserver: too large lease TTL", new Reason.LeaseTtlTooLarge()),
          entry("not a primary lessor", new Reason.NotPrimaryLessor()),
          entry("mvcc: watcher range is empty", new Reason.WatchRangeEmpty()),
          entry(
              "mvcc: duplicate watch ID provided on the WatchStream",
              new Reason.WatchIdDuplicate()),
          entry("etcdserver: watch canceled", new Reason.WatchCanceled()),
          entry("etcdserver: root user does not exist", new Reason.RootUserMissing()),
          entry("etcdserver: root user does not have root role", new Reason.RootRoleMissing()),
          entry("etcdserver: user name already exists", new Reason.UserExists()),
          entry("etcdserver: user name is empty", new Reason.UserEmpty()),
          entry("etcdserver: user name not found", new Reason.UserNotFound()),
          entry("etcdserver: role name already exists", new Reason.RoleExists()),
          entry("etcdserver: role name not found", new Reason.RoleNotFound()),
          entry("etcdserver: role name is empty", new Reason.RoleEmpty()),
          entry(
              "etcdserver: authentication failed, invalid user ID or password",
              new Reason.AuthenticationFailed()),
          entry(
              "auth: authentication failed, password was given for no password user",
              new Reason.PasswordGivenForNoPasswordUser()),
          entry("bcrypt: password length exceeds 72 bytes", new Reason.PasswordTooLong()),
          entry("etcdserver: permission not given", new Reason.PermissionNotGiven()),
          entry("etcdserver: permission denied", new Reason.PermissionDenied()),
          entry("etcdserver: role is not granted to the user", new Reason.RoleNotGranted()),
          entry(
              "etcdserver: permission is not granted to the role",
              new Reason.PermissionNotGranted()),
          entry("etcdserver: authentication is not enabled", new Reason.AuthNotEnabled()),
          entry("etcdserver: invalid auth token", new Reason.InvalidAuthToken()),
          entry("etcdserver: invalid auth management", new Reason.InvalidAuthManagement()),
          entry("etcdserver: revision of auth store is old", new Reason.AuthRevisionOld()),
          entry(
              "auth: token signing attempted with verify-only key",
              new Reason.TokensNotSignedHere()),
          entry(
              "cairn: users, roles and permissions have reached their memory limit; delete some, "
                  + "or raise --memory-budget on every member",
              new Reason.AuthStoreFull()),
          entry(
              "cairn: a user or role is limited to 8 MiB; spread the grants over several roles",
              new Reason.AuthRecordTooLarge()),
          entry(
              "cairn: not all members are known to support users and roles; start or"
                  + " upgrade all members first",
              new Reason.AuthNotKnownToAll()),
          entry("etcdserver: member ID already exist", new Reason.MemberExists()),
          entry("etcdserver: Peer URLs already exists", new Reason.PeerUrlExists()),
          entry(
              "etcdserver: re-configuration failed due to not enough started members",
              new Reason.NotEnoughStarted()),
          entry("etcdserver: unhealthy cluster", new Reason.UnhealthyCluster()),
          entry("etcdserver: given member URLs are invalid", new Reason.BadMemberUrls()),
          entry("etcdserver: member not found", new Reason.MemberNotFound()),
          entry("etcdserver: can only promote a learner member", new Reason.MemberNotLearner()),
          entry(
              "etcdserver: can only promote a learner member which is in sync with leader",
              new Reason.LearnerNotReady()),
          entry("etcdserver: too many learner members in cluster", new Reason.TooManyLearners()),
          entry("etcdserver: rpc not supported for learner", new Reason.NotSupportedForLearner()),
          entry("etcdserver: bad leader transferee", new Reason.BadLeaderTransferee()),
          entry("etcdserver: no leader", new Reason.NoLeader()),
          entry("etcdserver: not leader", new Reason.NotLeader()),
          entry("etcdserver: leader changed", new Reason.LeaderChanged()),
          entry("etcdserver: server stopped", new Reason.Stopped()),
          entry("context deadline exceeded", new Reason.DeadlineExceeded()),
          entry("etcdserver: request canceled", new Reason.RequestCanceled()),
          entry("context canceled", new Reason.CallCanceled()),
          entry("raft proposal dropped", new Reason.ProposalDropped()),
          entry("etcdserver: corrupt cluster", new Reason.CorruptCluster()),
          entry("etcdserver: invalid client api version", new Reason.InvalidClientApiVersion()),
          entry(
              "etcdserver: wrong downgrade target version format",
              new Reason.DowngradeVersionMalformed()),
          entry(
              "etcdserver: invalid downgrade target version", new Reason.DowngradeVersionInvalid()),
          entry(
              "etcdserver: cluster has a downgrade job in progress",
              new Reason.DowngradeInProgress()),
          entry(
              "etcdserver: cluster version not found during downgrade",
              new Reason.ClusterVersionUnknown()),
          entry("etcdserver: unknown method", new Reason.UnknownAction()),
          entry("etcdserver: request timed out", new Reason.TimedOut(Cause.NONE)),
          entry(
              "etcdserver: request timed out, possibly due to previous leader failure",
              new Reason.TimedOut(Cause.LEADER_FAILURE)),
          entry(
              "etcdserver: request timed out, possibly due to connection lost",
              new Reason.TimedOut(Cause.CONNECTION_LOST)),
          entry(
              "etcdserver: request timed out, waiting for the applied index took too long",
              new Reason.TimedOut(Cause.APPLIED_INDEX)),
          entry(
              "etcdserver: request timed out, leader transfer took too long",
              new Reason.TimedOut(Cause.LEADER_TRANSFER)),
          // A starting etcd has no cluster version yet, and executes nothing.
          entry("etcdserver: not capable", new Reason.NoLeader()),
          // Older versions of etcd do not translate this error.
          entry("auth: revision in header is old", new Reason.AuthRevisionOld()));

  private Reasons() {}

  /** Returns null if the status is not recognizably the response of a member. */
  static @Nullable Reason find(Status status) {
    String text = Objects.requireNonNullElse(status.getDescription(), "");
    Reason known = BY_TEXT.get(text);
    if (known != null) {
      return known;
    }
    if (text.startsWith(POLICY)) {
      return refused(status, text.substring(POLICY.length()));
    }
    if (TOO_LARGE_TO_FORWARD.matcher(text).lookingAt()) {
      return new Reason.RequestTooLarge();
    }
    // Only the lack of one of etcd's services shows that the endpoint is not a member.
    if (text.startsWith("unknown service cairn.")) {
      return new Reason.NotBuiltIn(text);
    }
    if (status.getCause() != null || text.contains("HTTP") || text.startsWith("unknown service")) {
      return null;
    }
    return switch (status.getCode()) {
      case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, FAILED_PRECONDITION ->
          refused(status, text);
      case UNAUTHENTICATED -> new Reason.InvalidAuthToken();
      case UNIMPLEMENTED -> new Reason.NotBuiltIn(text);
      case RESOURCE_EXHAUSTED ->
          text.startsWith("grpc: received message")
              ? new Reason.RequestTooLarge()
              : new Reason.Internal(text);
      case INTERNAL -> text.startsWith("cairn: ") ? new Reason.Internal(text) : null;
      default -> null;
    };
  }

  /**
   * Interprets the reason for cancelling a watcher, which is a bare text or a status as Go prints
   * it.
   */
  static Reason ofWatcher(String text) {
    Status status = Status.UNKNOWN.withDescription(text);
    Matcher printed = PRINTED_STATUS.matcher(text);
    if (printed.matches()) {
      for (Status.Code code : Status.Code.values()) {
        if (code.name().replace("_", "").equalsIgnoreCase(printed.group(1))) {
          status = code.toStatus().withDescription(printed.group(2));
        }
      }
    }
    return Objects.requireNonNullElse(find(status), refused(status, text));
  }

  private static Reason refused(Status status, String text) {
    Refusal code =
        Stream.of(Refusal.values())
            .filter(each -> each.name().equals(status.getCode().name()))
            .findFirst()
            .orElse(Refusal.INTERNAL);
    return new Reason.Refused(code, text);
  }
}
