// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static io.cairn.internal.EtcdError.Code.CANCELLED;
import static io.cairn.internal.EtcdError.Code.DATA_LOSS;
import static io.cairn.internal.EtcdError.Code.DEADLINE_EXCEEDED;
import static io.cairn.internal.EtcdError.Code.FAILED_PRECONDITION;
import static io.cairn.internal.EtcdError.Code.INVALID_ARGUMENT;
import static io.cairn.internal.EtcdError.Code.NOT_FOUND;
import static io.cairn.internal.EtcdError.Code.OUT_OF_RANGE;
import static io.cairn.internal.EtcdError.Code.PERMISSION_DENIED;
import static io.cairn.internal.EtcdError.Code.RESOURCE_EXHAUSTED;
import static io.cairn.internal.EtcdError.Code.UNAUTHENTICATED;
import static io.cairn.internal.EtcdError.Code.UNAVAILABLE;
import static io.cairn.internal.EtcdError.Code.UNIMPLEMENTED;
import static io.cairn.internal.EtcdError.Code.UNKNOWN;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Reason.TimedOut.Cause;
import java.util.List;

/**
 * The gRPC status code and message that etcd 3.7 sends for a reason. The server sends them too, and
 * the client recognizes them.
 *
 * <p>Clients of every language inspect the messages, and several clients compare them for equality.
 * The messages must therefore match etcd's exactly. Like etcd, Cairn sends {@link
 * Reason.TooManyRequests} and {@link Reason.NotEnoughStarted} as {@code UNKNOWN}, although etcd
 * declares other codes for them. Messages that etcd does not have begin with {@code cairn:}.
 */
public record EtcdError(Reason reason, Code code, String text) {
  /** The status codes that occur, under gRPC's names. */
  public enum Code {
    CANCELLED,
    DATA_LOSS,
    DEADLINE_EXCEEDED,
    FAILED_PRECONDITION,
    INVALID_ARGUMENT,
    NOT_FOUND,
    OUT_OF_RANGE,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    UNAUTHENTICATED,
    UNAVAILABLE,
    UNIMPLEMENTED,
    UNKNOWN;

    EtcdError of(Reason reason, String text) {
      return new EtcdError(reason, this, text);
    }
  }

  /** All reasons that have a fixed message. */
  public static final List<EtcdError> ALL =
      List.of(
          INVALID_ARGUMENT.of(new Reason.KeyMissing(), "etcdserver: key is not provided"),
          INVALID_ARGUMENT.of(new Reason.KeyNotFound(), "etcdserver: key not found"),
          INVALID_ARGUMENT.of(new Reason.ValueProvided(), "etcdserver: value is provided"),
          INVALID_ARGUMENT.of(new Reason.LeaseProvided(), "etcdserver: lease is provided"),
          INVALID_ARGUMENT.of(
              new Reason.TooManyOperations(), "etcdserver: too many operations in txn request"),
          INVALID_ARGUMENT.of(
              new Reason.DuplicateKey(), "etcdserver: duplicate key given in txn request"),
          INVALID_ARGUMENT.of(new Reason.InvalidSort(), "etcdserver: invalid sort option"),
          OUT_OF_RANGE.of(
              new Reason.Compacted(0), "etcdserver: mvcc: required revision has been compacted"),
          OUT_OF_RANGE.of(
              new Reason.FutureRevision(),
              "etcdserver: mvcc: required revision is a future revision"),
          RESOURCE_EXHAUSTED.of(new Reason.NoSpace(), "etcdserver: mvcc: database space exceeded"),
          INVALID_ARGUMENT.of(new Reason.RequestTooLarge(), "etcdserver: request is too large"),
          UNKNOWN.of(new Reason.TooManyRequests(), "etcdserver: too many requests"),
          UNIMPLEMENTED.of(
              new Reason.StreamCannotSort(), "RangeStream does not support custom sort orders"),
          UNIMPLEMENTED.of(
              new Reason.StreamCannotFilter(), "RangeStream does not support revision filters"),
          UNAVAILABLE.of(
              new Reason.ClientMemoryExhausted(),
              "cairn: this member has no memory for more requests or watchers of this connection"),
          RESOURCE_EXHAUSTED.of(
              new Reason.ResponsesExhausted(), "cairn: too many large responses in flight"),
          RESOURCE_EXHAUSTED.of(
              new Reason.AnswerTooLarge(),
              "cairn: the request was executed, but its response is too large"),
          RESOURCE_EXHAUSTED.of(
              new Reason.IndexFull(),
              "cairn: the key index has reached its memory limit; delete keys and compact"),
          RESOURCE_EXHAUSTED.of(
              new Reason.TooManyAlarms(), "cairn: too many alarms; disarm some first"),
          RESOURCE_EXHAUSTED.of(
              new Reason.TooManyMembers(), "cairn: too many members in the cluster"),
          RESOURCE_EXHAUSTED.of(
              new Reason.TooManyLeases(),
              "cairn: too many leases for the memory budget of this member"),
          NOT_FOUND.of(new Reason.LeaseNotFound(), "etcdserver: requested lease not found"),
          FAILED_PRECONDITION.of(new Reason.LeaseExists(), "etcdserver: lease already exists"),
          OUT_OF_RANGE.of(new Reason.LeaseTtlTooLarge(), "etcdserver: too large lease TTL"),
          UNKNOWN.of(new Reason.NotPrimaryLessor(), "not a primary lessor"),
          INVALID_ARGUMENT.of(new Reason.WatchRangeEmpty(), "mvcc: watcher range is empty"),
          INVALID_ARGUMENT.of(
              new Reason.WatchIdDuplicate(),
              "mvcc: duplicate watch ID provided on the WatchStream"),
          CANCELLED.of(new Reason.WatchCanceled(), "etcdserver: watch canceled"),
          FAILED_PRECONDITION.of(
              new Reason.RootUserMissing(), "etcdserver: root user does not exist"),
          FAILED_PRECONDITION.of(
              new Reason.RootRoleMissing(), "etcdserver: root user does not have root role"),
          FAILED_PRECONDITION.of(new Reason.UserExists(), "etcdserver: user name already exists"),
          INVALID_ARGUMENT.of(new Reason.UserEmpty(), "etcdserver: user name is empty"),
          FAILED_PRECONDITION.of(new Reason.UserNotFound(), "etcdserver: user name not found"),
          FAILED_PRECONDITION.of(new Reason.RoleExists(), "etcdserver: role name already exists"),
          FAILED_PRECONDITION.of(new Reason.RoleNotFound(), "etcdserver: role name not found"),
          INVALID_ARGUMENT.of(new Reason.RoleEmpty(), "etcdserver: role name is empty"),
          INVALID_ARGUMENT.of(
              new Reason.AuthenticationFailed(),
              "etcdserver: authentication failed, invalid user ID or password"),
          UNKNOWN.of(
              new Reason.PasswordGivenForNoPasswordUser(),
              "auth: authentication failed, password was given for no password user"),
          UNKNOWN.of(new Reason.PasswordTooLong(), "bcrypt: password length exceeds 72 bytes"),
          INVALID_ARGUMENT.of(new Reason.PermissionNotGiven(), "etcdserver: permission not given"),
          PERMISSION_DENIED.of(new Reason.PermissionDenied(), "etcdserver: permission denied"),
          FAILED_PRECONDITION.of(
              new Reason.RoleNotGranted(), "etcdserver: role is not granted to the user"),
          FAILED_PRECONDITION.of(
              new Reason.PermissionNotGranted(),
              "etcdserver: permission is not granted to the role"),
          FAILED_PRECONDITION.of(
              new Reason.AuthNotEnabled(), "etcdserver: authentication is not enabled"),
          UNAUTHENTICATED.of(new Reason.InvalidAuthToken(), "etcdserver: invalid auth token"),
          INVALID_ARGUMENT.of(
              new Reason.InvalidAuthManagement(), "etcdserver: invalid auth management"),
          INVALID_ARGUMENT.of(
              new Reason.AuthRevisionOld(), "etcdserver: revision of auth store is old"),
          UNKNOWN.of(
              new Reason.TokensNotSignedHere(),
              "auth: token signing attempted with verify-only key"),
          RESOURCE_EXHAUSTED.of(
              new Reason.AuthStoreFull(),
              "cairn: users, roles and permissions have reached their memory limit; delete some, "
                  + "or raise --memory-budget on every member"),
          RESOURCE_EXHAUSTED.of(
              new Reason.AuthRecordTooLarge(),
              "cairn: a user or role is limited to 8 MiB; spread the grants over several roles"),
          FAILED_PRECONDITION.of(
              new Reason.AuthNotKnownToAll(),
              "cairn: not all members are known to support users and roles; start or"
                  + " upgrade all members first"),
          FAILED_PRECONDITION.of(new Reason.MemberExists(), "etcdserver: member ID already exist"),
          FAILED_PRECONDITION.of(
              new Reason.PeerUrlExists(), "etcdserver: Peer URLs already exists"),
          UNKNOWN.of(
              new Reason.NotEnoughStarted(),
              "etcdserver: re-configuration failed due to not enough started members"),
          UNAVAILABLE.of(new Reason.UnhealthyCluster(), "etcdserver: unhealthy cluster"),
          INVALID_ARGUMENT.of(
              new Reason.BadMemberUrls(), "etcdserver: given member URLs are invalid"),
          NOT_FOUND.of(new Reason.MemberNotFound(), "etcdserver: member not found"),
          FAILED_PRECONDITION.of(
              new Reason.MemberNotLearner(), "etcdserver: can only promote a learner member"),
          FAILED_PRECONDITION.of(
              new Reason.LearnerNotReady(),
              "etcdserver: can only promote a learner member which is in sync with leader"),
          FAILED_PRECONDITION.of(
              new Reason.TooManyLearners(), "etcdserver: too many learner members in cluster"),
          FAILED_PRECONDITION.of(
              new Reason.NotSupportedForLearner(), "etcdserver: rpc not supported for learner"),
          FAILED_PRECONDITION.of(
              new Reason.BadLeaderTransferee(), "etcdserver: bad leader transferee"),
          UNAVAILABLE.of(new Reason.NoLeader(), "etcdserver: no leader"),
          FAILED_PRECONDITION.of(new Reason.NotLeader(), "etcdserver: not leader"),
          UNAVAILABLE.of(new Reason.LeaderChanged(), "etcdserver: leader changed"),
          UNAVAILABLE.of(new Reason.Stopped(), "etcdserver: server stopped"),
          DEADLINE_EXCEEDED.of(new Reason.DeadlineExceeded(), "context deadline exceeded"),
          CANCELLED.of(new Reason.RequestCanceled(), "etcdserver: request canceled"),
          CANCELLED.of(new Reason.CallCanceled(), "context canceled"),
          UNKNOWN.of(new Reason.ProposalDropped(), "raft proposal dropped"),
          DATA_LOSS.of(new Reason.CorruptCluster(), "etcdserver: corrupt cluster"),
          INVALID_ARGUMENT.of(
              new Reason.InvalidClientApiVersion(), "etcdserver: invalid client api version"),
          INVALID_ARGUMENT.of(
              new Reason.DowngradeVersionMalformed(),
              "etcdserver: wrong downgrade target version format"),
          INVALID_ARGUMENT.of(
              new Reason.DowngradeVersionInvalid(), "etcdserver: invalid downgrade target version"),
          FAILED_PRECONDITION.of(
              new Reason.DowngradeInProgress(),
              "etcdserver: cluster has a downgrade job in progress"),
          FAILED_PRECONDITION.of(
              new Reason.ClusterVersionUnknown(),
              "etcdserver: cluster version not found during downgrade"),
          UNKNOWN.of(new Reason.UnknownAction(), "etcdserver: unknown method"),
          UNAVAILABLE.of(new Reason.TimedOut(Cause.NONE), "etcdserver: request timed out"),
          UNAVAILABLE.of(
              new Reason.TimedOut(Cause.LEADER_FAILURE),
              "etcdserver: request timed out, possibly due to previous leader failure"),
          UNAVAILABLE.of(
              new Reason.TimedOut(Cause.CONNECTION_LOST),
              "etcdserver: request timed out, possibly due to connection lost"),
          UNAVAILABLE.of(
              new Reason.TimedOut(Cause.APPLIED_INDEX),
              "etcdserver: request timed out, waiting for the applied index took too long"),
          UNKNOWN.of(
              new Reason.TimedOut(Cause.LEADER_TRANSFER),
              "etcdserver: request timed out, leader transfer took too long"));
}
