// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * The reason why a request is refused. The names follow etcd's errors; each protocol has one table
 * with the messages and codes.
 */
public sealed interface Reason {

  // Keys, values and transactions.

  /** A key is empty. */
  record KeyMissing() implements Reason {}

  /** A key that must exist is missing, or an operation of a transaction is empty. */
  record KeyNotFound() implements Reason {}

  /** A put specifies a value although {@code ignoreValue} is set. */
  record ValueProvided() implements Reason {}

  /** A put specifies a lease although {@code ignoreLease} is set. */
  record LeaseProvided() implements Reason {}

  /** A transaction has too many comparisons or operations. */
  record TooManyOperations() implements Reason {}

  /** A transaction puts a key twice, or both puts and deletes the same key. */
  record DuplicateKey() implements Reason {}

  /** A sort order or target is not known. */
  record InvalidSort() implements Reason {}

  /** The revision has been compacted. */
  record Compacted(long floor) implements Reason {}

  /** The revision lies in the future. */
  record FutureRevision() implements Reason {}

  /** A member has reached its quota. */
  record NoSpace() implements Reason {}

  /** The key index has reached the memory limit of a member. */
  record IndexFull() implements Reason {}

  /** The number of alarms has reached its limit. */
  record TooManyAlarms() implements Reason {}

  /** The request is larger than the configured bound. */
  record RequestTooLarge() implements Reason {}

  /** Too many entries are waiting to be applied. */
  record TooManyRequests() implements Reason {}

  /** A range stream does not support sorting. */
  record StreamCannotSort() implements Reason {}

  /** A range stream does not support filters. */
  record StreamCannotFilter() implements Reason {}

  /**
   * The caller's connection has reached its memory limit. A store has not executed such a request,
   * but a transport also gives this reason for the calls in flight of a connection that it evicts.
   */
  record ClientMemoryExhausted() implements Reason {}

  /** There is not enough memory for the response. */
  record ResponsesExhausted() implements Reason {}

  /** The request was executed, but there is not enough memory for its response. */
  record AnswerTooLarge() implements Reason {}

  // Leases.

  /** There is no such lease. */
  record LeaseNotFound() implements Reason {}

  /** The lease already exists. */
  record LeaseExists() implements Reason {}

  /** There is not enough memory to track the expiry of another lease. */
  record TooManyLeases() implements Reason {}

  /** The time to live exceeds the maximum. */
  record LeaseTtlTooLarge() implements Reason {}

  /** This member cannot confirm that it is the leader. */
  record NotPrimaryLessor() implements Reason {}

  // Watches.

  /** The range of a watcher is empty. */
  record WatchRangeEmpty() implements Reason {}

  /** A watcher with that ID already exists on the stream. */
  record WatchIdDuplicate() implements Reason {}

  /** The client has closed the stream. */
  record WatchCanceled() implements Reason {}

  // Access control.

  /** The user {@code root} does not exist. */
  record RootUserMissing() implements Reason {}

  /** The user {@code root} does not have the role {@code root}. */
  record RootRoleMissing() implements Reason {}

  /** The user already exists. */
  record UserExists() implements Reason {}

  /** A user's name is empty, or the caller is anonymous. */
  record UserEmpty() implements Reason {}

  /** There is no such user. */
  record UserNotFound() implements Reason {}

  /** The role already exists. */
  record RoleExists() implements Reason {}

  /** There is no such role. */
  record RoleNotFound() implements Reason {}

  /** A role's name is empty. */
  record RoleEmpty() implements Reason {}

  /** The name or the password is wrong. */
  record AuthenticationFailed() implements Reason {}

  /**
   * The request has a password, but the user has none. Cairn's own authenticator reports {@link
   * AuthenticationFailed} instead, to avoid revealing that the user exists.
   */
  record PasswordGivenForNoPasswordUser() implements Reason {}

  /** A password is too long to be hashed. */
  record PasswordTooLong() implements Reason {}

  /** A permission is missing in the request. */
  record PermissionNotGiven() implements Reason {}

  /** The caller lacks permission. */
  record PermissionDenied() implements Reason {}

  /** The user does not have the role. */
  record RoleNotGranted() implements Reason {}

  /** The role does not have the permission. */
  record PermissionNotGranted() implements Reason {}

  /** This member has a key that verifies tokens, but no key that signs them. */
  record TokensNotSignedHere() implements Reason {}

  /** Authentication is not enabled. */
  record AuthNotEnabled() implements Reason {}

  /** The token is not known. */
  record InvalidAuthToken() implements Reason {}

  /** The change would remove the last administrator's access, or is malformed. */
  record InvalidAuthManagement() implements Reason {}

  /** The credential was issued at an outdated auth revision. */
  record AuthRevisionOld() implements Reason {}

  /** Users, roles and permissions have reached their memory limit. */
  record AuthStoreFull() implements Reason {}

  /** One user or role has reached its size limit. */
  record AuthRecordTooLarge() implements Reason {}

  /** Some members do not support access control, or have not started yet. */
  record AuthNotKnownToAll() implements Reason {}

  // Membership.

  /** A member with that ID already exists. */
  record MemberExists() implements Reason {}

  /** A peer URL belongs to another member. */
  record PeerUrlExists() implements Reason {}

  /** Too few members have started. */
  record NotEnoughStarted() implements Reason {}

  /** Too few members are connected. */
  record UnhealthyCluster() implements Reason {}

  /** The URLs of a member are malformed. */
  record BadMemberUrls() implements Reason {}

  /** There is no such member. */
  record MemberNotFound() implements Reason {}

  /** The member is not a learner. */
  record MemberNotLearner() implements Reason {}

  /** The learner has not caught up. */
  record LearnerNotReady() implements Reason {}

  /** The number of members has reached its limit. */
  record TooManyMembers() implements Reason {}

  /** The number of learners has reached its limit. */
  record TooManyLearners() implements Reason {}

  /** A learner does not serve this request. */
  record NotSupportedForLearner() implements Reason {}

  /** Leadership cannot be transferred to that member. */
  record BadLeaderTransferee() implements Reason {}

  // Cluster state and timeouts.

  /** No leader is known. */
  record NoLeader() implements Reason {}

  /** This member is not the leader. */
  record NotLeader() implements Reason {}

  /** The leader changed during the request. */
  record LeaderChanged() implements Reason {}

  /** The member is stopping. */
  record Stopped() implements Reason {}

  /**
   * The request did not complete in time; the outcome is unknown (V9).
   *
   * @param cause the probable cause
   */
  record TimedOut(Cause cause) implements Reason {
    /** The probable cause. */
    public enum Cause {
      /** The cause is unknown. */
      NONE,
      /** The previous leader failed. */
      LEADER_FAILURE,
      /** The connection to the quorum or to the leader was lost. */
      CONNECTION_LOST,
      /** This member's applied index did not catch up in time. */
      APPLIED_INDEX,
      /** The transfer of leadership took too long. */
      LEADER_TRANSFER
    }
  }

  /** The caller's deadline passed, or no leader was found in time. */
  record DeadlineExceeded() implements Reason {}

  /** The caller cancelled or disconnected while the request was pending. */
  record RequestCanceled() implements Reason {}

  /** The caller cancelled or disconnected during a read. */
  record CallCanceled() implements Reason {}

  /**
   * Consensus rejected the proposal: leadership is being transferred, or the member has been
   * removed.
   */
  record ProposalDropped() implements Reason {}

  /** The members' data is inconsistent. */
  record CorruptCluster() implements Reason {}

  /** The client's API version is not a valid string. */
  record InvalidClientApiVersion() implements Reason {}

  // Downgrades and everything else.

  /** A version cannot be parsed. */
  record DowngradeVersionMalformed() implements Reason {}

  /** The target of a downgrade is not the previous version. */
  record DowngradeVersionInvalid() implements Reason {}

  /** A downgrade is already in progress. */
  record DowngradeInProgress() implements Reason {}

  /** The cluster's version has not been determined yet. */
  record ClusterVersionUnknown() implements Reason {}

  /** The action of a request is not known. */
  record UnknownAction() implements Reason {}

  /**
   * This distribution was built without the feature.
   *
   * @param feature its name
   */
  record NotBuiltIn(String feature) implements Reason {}

  /**
   * A plugin has refused the request; see {@link Refusal#because}.
   *
   * @param code the class of the error
   * @param message the plugin's message for the client
   */
  record Refused(Refusal code, String message) implements Reason {
    private static final int CHARACTERS_MAX = 512;

    /**
     * Reduces the message to one line of at most 512 characters, which every protocol can carry.
     */
    public Refused {
      int[] line =
          message
              .codePoints()
              .limit(CHARACTERS_MAX)
              .map(next -> Character.isISOControl(next) ? ' ' : next)
              .toArray();
      message = new String(line, 0, line.length);
    }
  }

  /**
   * The request failed because of a bug; the member's log has the stack trace.
   *
   * @param what the exception, for a bug report
   */
  record Internal(String what) implements Reason {}
}
