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
    String name = reason.toString();
    return sentence(reason)
        + " ("
        + (name.endsWith("[]") ? reason.getClass().getSimpleName() : name)
        + ")";
  }

  private static String sentence(Reason reason) {
    return switch (reason) {
      case Reason.KeyMissing _ -> "a key must not be empty";
      case Reason.KeyNotFound _ -> "the key does not exist";
      case Reason.ValueProvided _ -> "a put that keeps the current value must not contain a value";
      case Reason.LeaseProvided _ -> "a put that keeps the current lease must not name a lease";
      case Reason.TooManyOperations _ -> "the transaction is longer than --max-txn-ops allows";
      case Reason.DuplicateKey _ -> "the transaction writes the same key twice";
      case Reason.InvalidSort _ -> "the sort order or target is not valid";
      case Reason.Compacted _ -> "the revision has been compacted; read at a newer revision";
      case Reason.FutureRevision _ -> "the store has not reached that revision";
      case Reason.NoSpace _ ->
          "the store has reached its quota; delete keys, compact, defragment and disarm the alarm";
      case Reason.IndexFull _ ->
          "the key index has reached its memory limit; delete keys and compact";
      case Reason.TooManyAlarms _ -> "there are too many alarms; disarm some first";
      case Reason.RequestTooLarge _ -> "the request is larger than --max-request-bytes allows";
      case Reason.TooManyRequests _ -> "the member is overloaded; try again later";
      case Reason.StreamCannotSort _ -> "a range stream cannot be sorted";
      case Reason.StreamCannotFilter _ -> "a range stream cannot be filtered by revision";
      case Reason.ClientMemoryExhausted _ -> "the connection has reached its memory limit";
      case Reason.ResponsesExhausted _ ->
          "the member has no memory for the response; try again later";
      case Reason.AnswerTooLarge _ -> "the request was executed, but its response is too large";
      case Reason.LeaseNotFound _ -> "the lease has expired, was revoked or never existed";
      case Reason.LeaseExists _ -> "a lease with that id already exists";
      case Reason.TooManyLeases _ -> "there are too many leases for the member's memory budget";
      case Reason.LeaseTtlTooLarge _ -> "the lease's TTL is too large";
      case Reason.NotPrimaryLessor _ -> "the member cannot confirm that it is the leader";
      case Reason.WatchRangeEmpty _ -> "the range of the watch is empty";
      case Reason.WatchIdDuplicate _ -> "the stream already has a watcher with that id";
      case Reason.WatchCanceled _ -> "the client cancelled the watch";
      case Reason.RootUserMissing _ -> "user root does not exist";
      case Reason.RootRoleMissing _ -> "user root does not have the role root";
      case Reason.UserExists _ -> "a user with that name already exists";
      case Reason.UserEmpty _ -> "the user name is empty, or the caller has not logged in";
      case Reason.UserNotFound _ -> "the user does not exist";
      case Reason.RoleExists _ -> "a role with that name already exists";
      case Reason.RoleNotFound _ -> "the role does not exist";
      case Reason.RoleEmpty _ -> "a role name must not be empty";
      case Reason.AuthenticationFailed _ -> "the user name or the password is wrong";
      case Reason.PasswordGivenForNoPasswordUser _ -> "the user cannot log in with a password";
      case Reason.PasswordTooLong _ -> "the password is too long";
      case Reason.PermissionNotGiven _ -> "the request does not contain a permission";
      case Reason.PermissionDenied _ -> "the caller does not have permission";
      case Reason.RoleNotGranted _ -> "the user does not have the role";
      case Reason.PermissionNotGranted _ -> "the role does not have the permission";
      case Reason.TokensNotSignedHere _ ->
          "the member has no key to sign tokens; log in at another member";
      case Reason.AuthNotEnabled _ -> "authentication is not enabled";
      case Reason.InvalidAuthToken _ -> "the token is not valid; log in again";
      case Reason.InvalidAuthManagement _ ->
          "the change is malformed, or would lock out the administrator";
      case Reason.AuthRevisionOld _ -> "users or roles have changed since the login; log in again";
      case Reason.AuthStoreFull _ -> "users and roles have reached their memory limit";
      case Reason.AuthRecordTooLarge _ -> "the user or role has reached its size limit";
      case Reason.AuthNotKnownToAll _ ->
          "not all members support users and roles; start or upgrade them first";
      case Reason.MemberExists _ -> "a member with that id already exists";
      case Reason.PeerUrlExists _ -> "the peer URL belongs to another member";
      case Reason.NotEnoughStarted _ -> "too few members have started for this change";
      case Reason.UnhealthyCluster _ -> "too few members are connected for this change";
      case Reason.BadMemberUrls _ -> "the member's URLs are malformed";
      case Reason.MemberNotFound _ -> "the member does not exist";
      case Reason.MemberNotLearner _ -> "the member is not a learner";
      case Reason.LearnerNotReady _ -> "the learner has not caught up with the leader";
      case Reason.TooManyMembers _ -> "the cluster has too many members";
      case Reason.TooManyLearners _ -> "the cluster has too many learners";
      case Reason.NotSupportedForLearner _ -> "a learner does not serve this request";
      case Reason.BadLeaderTransferee _ -> "that member cannot become the leader";
      case Reason.NoLeader _ -> "the cluster has no leader";
      case Reason.NotLeader _ -> "the member is not the leader";
      case Reason.LeaderChanged _ -> "the leader changed during the request";
      case Reason.Stopped _ -> "the member has stopped";
      case Reason.TimedOut _ -> "the request timed out";
      case Reason.DeadlineExceeded _ -> "the deadline passed";
      case Reason.RequestCanceled _, Reason.CallCanceled _ -> "the caller cancelled the request";
      case Reason.ProposalDropped _ ->
          "leadership is being transferred, or the member has been removed";
      case Reason.CorruptCluster _ -> "the members' data differs, so the cluster refuses writes";
      case Reason.InvalidClientApiVersion _ -> "the client's API version is not valid";
      case Reason.DowngradeVersionMalformed _ -> "the version is malformed";
      case Reason.DowngradeVersionInvalid _ ->
          "only a downgrade to the previous version is possible";
      case Reason.DowngradeInProgress _ -> "a downgrade is already in progress";
      case Reason.ClusterVersionUnknown _ -> "the cluster's version is not yet known";
      case Reason.UnknownAction _ -> "the action is not known";
      case Reason.NotBuiltIn _ -> "this distribution was built without the feature";
      case Reason.Internal _ -> "an internal error occurred; see the member's log";
    };
  }
}
