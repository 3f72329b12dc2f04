// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * The error messages that Java callers get for refused requests. Each protocol has its own table of
 * messages.
 */
final class ReasonText {
  private ReasonText() {}

  /**
   * Describes {@code reason} in a sentence, followed by the reason's name and details in
   * parentheses.
   */
  static String of(Reason reason) {
    String name =
        reason instanceof Reason.Refused refused ? refused.code().name() : reason.toString();
    return sentence(reason)
        + " ("
        + (name.endsWith("[]") ? reason.getClass().getSimpleName() : name)
        + ")";
  }

  private static String sentence(Reason reason) {
    return switch (reason) {
      case Reason.KeyMissing() -> "a key must not be empty";
      case Reason.KeyNotFound() -> "the key does not exist";
      case Reason.ValueProvided() -> "a put that keeps the current value must not contain a value";
      case Reason.LeaseProvided() -> "a put that keeps the current lease must not name a lease";
      case Reason.TooManyOperations() -> "the transaction is longer than --max-txn-ops allows";
      case Reason.DuplicateKey() -> "the transaction writes the same key twice";
      case Reason.InvalidSort() -> "the sort order or target is not valid";
      case Reason.Compacted ignored -> "the revision has been compacted; read at a newer revision";
      case Reason.FutureRevision() -> "the store has not reached that revision";
      case Reason.NoSpace() ->
          "the store has reached its quota; delete keys, compact, defragment and disarm the alarm";
      case Reason.IndexFull() ->
          "the key index has reached its memory limit; delete keys and compact";
      case Reason.TooManyAlarms() -> "there are too many alarms; disarm some first";
      case Reason.RequestTooLarge() -> "the request is larger than --max-request-bytes allows";
      case Reason.TooManyRequests() -> "the member is overloaded; try again later";
      case Reason.StreamCannotSort() -> "a range stream cannot be sorted";
      case Reason.StreamCannotFilter() -> "a range stream cannot be filtered by revision";
      case Reason.ClientMemoryExhausted() -> "the connection has reached its memory limit";
      case Reason.ResponsesExhausted() ->
          "the member has no memory for the response; try again later";
      case Reason.AnswerTooLarge() -> "the request was executed, but its response is too large";
      case Reason.LeaseNotFound() -> "the lease has expired, was revoked or never existed";
      case Reason.LeaseExists() -> "a lease with that id already exists";
      case Reason.TooManyLeases() -> "there are too many leases for the member's memory budget";
      case Reason.LeaseTtlTooLarge() -> "the lease's TTL is too large";
      case Reason.NotPrimaryLessor() -> "the member cannot confirm that it is the leader";
      case Reason.WatchRangeEmpty() -> "the range of the watch is empty";
      case Reason.WatchIdDuplicate() -> "the stream already has a watcher with that id";
      case Reason.WatchCanceled() -> "the client cancelled the watch";
      case Reason.RootUserMissing() -> "user root does not exist";
      case Reason.RootRoleMissing() -> "user root does not have the role root";
      case Reason.UserExists() -> "a user with that name already exists";
      case Reason.UserEmpty() -> "the user name is empty, or the caller has not logged in";
      case Reason.UserNotFound() -> "the user does not exist";
      case Reason.RoleExists() -> "a role with that name already exists";
      case Reason.RoleNotFound() -> "the role does not exist";
      case Reason.RoleEmpty() -> "a role name must not be empty";
      case Reason.AuthenticationFailed() -> "the user name or the password is wrong";
      case Reason.PasswordGivenForNoPasswordUser() -> "the user cannot log in with a password";
      case Reason.PasswordTooLong() -> "the password is too long";
      case Reason.PermissionNotGiven() -> "the request does not contain a permission";
      case Reason.PermissionDenied() -> "the caller does not have permission";
      case Reason.RoleNotGranted() -> "the user does not have the role";
      case Reason.PermissionNotGranted() -> "the role does not have the permission";
      case Reason.TokensNotSignedHere() ->
          "the member has no key to sign tokens; log in at another member";
      case Reason.AuthNotEnabled() -> "authentication is not enabled";
      case Reason.InvalidAuthToken() -> "the token is not valid; log in again";
      case Reason.InvalidAuthManagement() ->
          "the change is malformed, or would lock out the administrator";
      case Reason.AuthRevisionOld() -> "users or roles have changed since the login; log in again";
      case Reason.AuthStoreFull() -> "users and roles have reached their memory limit";
      case Reason.AuthRecordTooLarge() -> "the user or role has reached its size limit";
      case Reason.AuthNotKnownToAll() ->
          "not all members support users and roles; start or upgrade them first";
      case Reason.MemberExists() -> "a member with that id already exists";
      case Reason.PeerUrlExists() -> "the peer URL belongs to another member";
      case Reason.NotEnoughStarted() -> "too few members have started for this change";
      case Reason.UnhealthyCluster() -> "too few members are connected for this change";
      case Reason.BadMemberUrls() -> "the member's URLs are malformed";
      case Reason.MemberNotFound() -> "the member does not exist";
      case Reason.MemberNotLearner() -> "the member is not a learner";
      case Reason.LearnerNotReady() -> "the learner has not caught up with the leader";
      case Reason.TooManyMembers() -> "the cluster has too many members";
      case Reason.TooManyLearners() -> "the cluster has too many learners";
      case Reason.NotSupportedForLearner() -> "a learner does not serve this request";
      case Reason.BadLeaderTransferee() -> "that member cannot become the leader";
      case Reason.NoLeader() -> "the cluster has no leader";
      case Reason.NotLeader() -> "the member is not the leader";
      case Reason.LeaderChanged() -> "the leader changed during the request";
      case Reason.Stopped() -> "the member has stopped";
      case Reason.TimedOut ignored -> "the request timed out";
      case Reason.DeadlineExceeded() -> "the deadline passed";
      case Reason.RequestCanceled() -> "the caller cancelled the request";
      case Reason.CallCanceled() -> "the caller cancelled the request";
      case Reason.ProposalDropped() ->
          "leadership is being transferred, or the member has been removed";
      case Reason.CorruptCluster() ->
          "the members' data differs, so the cluster refuses the request";
      case Reason.InvalidClientApiVersion() -> "the client's API version is not valid";
      case Reason.DowngradeVersionMalformed() -> "the version is malformed";
      case Reason.DowngradeVersionInvalid() ->
          "only a downgrade to the previous version is possible";
      case Reason.DowngradeInProgress() -> "a downgrade is already in progress";
      case Reason.ClusterVersionUnknown() -> "the cluster's version is not yet known";
      case Reason.UnknownAction() -> "the action is not known";
      case Reason.Refused refused -> refused.message();
      case Reason.NotBuiltIn ignored -> "this distribution was built without the feature";
      case Reason.Internal ignored -> "an internal error occurred; see the member's log";
    };
  }
}
