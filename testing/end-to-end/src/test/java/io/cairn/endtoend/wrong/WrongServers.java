// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import io.cairn.apiprotos.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordResponse;
import io.cairn.apiprotos.v3electionpb.LeaderRequest;
import io.cairn.apiprotos.v3electionpb.LeaderResponse;
import io.cairn.apiprotos.v3electionpb.ProclaimRequest;
import io.cairn.apiprotos.v3electionpb.ProclaimResponse;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.cairn.apiprotos.v3lockpb.UnlockResponse;
import io.cairn.endtoend.wrong.Fault.SlowReader;
import java.util.List;
import java.util.function.Supplier;

/** Lists all deliberately faulty servers, each with the rule that must detect its fault. */
final class WrongServers {
  /**
   * A faulty server.
   *
   * @param name the error, in a word or two
   * @param rule the rule of the protocol kit that has to fail
   */
  record WrongServer(String name, String rule, Supplier<Fault> fault) {
    @Override
    public String toString() {
      return name + " breaks " + rule;
    }
  }

  static final List<WrongServer> ALL =
      List.of(
          new WrongServer("lost write", "PUT-13", KvFaults::lostWrite),
          new WrongServer("revision reused", "PUT-1", KvFaults::revisionReused),
          new WrongServer("wrong previous value", "PUT-3", KvFaults::wrongPreviousValue),
          new WrongServer("stale linearizable read", "RANGE-14", KvFaults::staleRead),
          new WrongServer("wrong count with limit", "RANGE-6", KvFaults::wrongCountWithLimit),
          new WrongServer("wrong more", "RANGE-5", KvFaults::wrongMore),
          new WrongServer("end of range included", "RANGE-2", KvFaults::endIncluded),
          new WrongServer("keys only ignored", "RANGE-7", KvFaults::keysOnlyIgnored),
          new WrongServer("header of the past", "RANGE-9", KvFaults::headerOfThePast),
          new WrongServer("order ignored", "ORDER-1", KvFaults::orderIgnored),
          new WrongServer("bounds ignored", "FILTER-1", KvFaults::boundsIgnored),
          new WrongServer("wrong number of deletions", "DELETE-1", KvFaults::wrongDeleted),
          new WrongServer("transaction in parts", "TXN-12", KvFaults::transactionInParts),
          new WrongServer("duplicates accepted", "TXN-14", KvFaults::duplicatesAccepted),
          new WrongServer("values not compared", "COMPARE-4", KvFaults::valuesNotCompared),
          new WrongServer("no compaction error", "COMPACT-1", KvFaults::missingCompactionError),
          new WrongServer("wrong code", "PUT-8", KvFaults::wrongCode),
          new WrongServer("wrong member", "HEADER-1", KvFaults::wrongMember),
          new WrongServer("watch gap", "EVENT-14", StreamFaults::watchGap),
          new WrongServer("watch duplicate", "EVENT-14", StreamFaults::watchDuplicate),
          new WrongServer("dropped deletions", "EVENT-1", StreamFaults::droppedDeletions),
          new WrongServer("revision in parts", "EVENT-8", StreamFaults::revisionInParts),
          new WrongServer("events reversed", "EVENT-9", StreamFaults::eventsReversed),
          new WrongServer("no previous key-value", "EVENT-7", StreamFaults::noPreviousKeyValue),
          new WrongServer("early progress", "WATCH-11", StreamFaults::earlyProgress),
          new WrongServer("late progress", "WATCH-16", StreamFaults::lateProgress),
          new WrongServer("fragments apart", "EVENT-18", StreamFaults::fragmentsApart),
          new WrongServer("one watcher a revision", "EVENT-20", StreamFaults::oneWatcherARevision),
          new WrongServer(
              "slow reader loses events",
              "EVENT-17",
              () -> StreamFaults.slowReader(SlowReader.LOSES_MESSAGES)),
          new WrongServer(
              "slow reader delays others",
              "EVENT-19",
              () -> StreamFaults.slowReader(SlowReader.DELAYS_OTHERS)),
          new WrongServer("no beginning", "WATCH-1", StreamFaults::noBeginning),
          new WrongServer("no compact revision", "EVENT-10", StreamFaults::noCompactRevision),
          new WrongServer("late start", "EVENT-4", StreamFaults::lateStart),
          new WrongServer("filters ignored", "EVENT-6", StreamFaults::filtersIgnored),
          new WrongServer("lease ends early", "EXPIRY-1", StreamFaults::earlyEnd),
          new WrongServer("keys outlive lease", "LEASE-4", StreamFaults::keysOutliveLease),
          new WrongServer("unknown lease renewed", "LEASE-7", StreamFaults::unknownLeaseRenewed),
          new WrongServer("damaged backup", "MAINT-9", StreamFaults::damagedBackup),
          new WrongServer("unsteady hash", "MAINT-4", StreamFaults::unsteadyHash),
          new WrongServer("lock with another lease", "LOCK-1", QueueFaults::lockWithAnotherLease),
          new WrongServer(
              "unlock ignored",
              "LOCK-2",
              () -> QueueFaults.ignored(UnlockRequest.class, UnlockResponse.getDefaultInstance())),
          new WrongServer("lock does not wait", "LOCK-3", QueueFaults::lockDoesNotWait),
          new WrongServer("lock outlives lease", "LOCK-4", QueueFaults::revocationIgnored),
          new WrongServer("holder waits for itself", "LOCK-5", QueueFaults::lockWithAnotherLease),
          new WrongServer("lease of lock not checked", "LOCK-6", QueueFaults::lockWithAnotherLease),
          new WrongServer("value of candidate lost", "ELECT-1", QueueFaults::valueOfCandidateLost),
          new WrongServer(
              "empty leader",
              "ELECT-2",
              () -> QueueFaults.ignored(LeaderRequest.class, LeaderResponse.getDefaultInstance())),
          new WrongServer("campaign does not wait", "ELECT-3", QueueFaults::campaignDoesNotWait),
          new WrongServer(
              "proclamation ignored",
              "ELECT-4",
              () ->
                  QueueFaults.ignored(
                      ProclaimRequest.class, ProclaimResponse.getDefaultInstance())),
          new WrongServer("observed twice", "ELECT-5", QueueFaults::observersSeeEverythingTwice),
          new WrongServer("leader outlives lease", "ELECT-6", QueueFaults::revocationIgnored));

  /** The faults of a server with authentication enabled. */
  static final List<WrongServer> WITH_LOGIN =
      List.of(
          new WrongServer(
              "unknown users revealed", "PERM-1", PermissionFaults::unknownUsersRevealed),
          new WrongServer("anonymous is root", "PERM-2", PermissionFaults::anonymousIsRoot),
          new WrongServer("any token is root", "PERM-3", PermissionFaults::anyTokenIsRoot),
          new WrongServer(
              "deletions unchecked", "PERM-4", () -> PermissionFaults.unchecked("DeleteRange")),
          new WrongServer("ranges unchecked", "PERM-5", () -> PermissionFaults.unchecked("Range")),
          new WrongServer(
              "transactions unchecked", "PERM-6", () -> PermissionFaults.unchecked("Txn")),
          new WrongServer(
              "watchers unchecked", "PERM-7", () -> PermissionFaults.unchecked("Watch")),
          new WrongServer(
              "permission stays",
              "PERM-8",
              () ->
                  QueueFaults.ignored(
                      AuthRoleRevokePermissionRequest.class,
                      AuthRoleRevokePermissionResponse.getDefaultInstance())),
          new WrongServer(
              "roles for the asking", "PERM-9", () -> PermissionFaults.unchecked("UserGrantRole")),
          new WrongServer(
              "password stays",
              "PERM-10",
              () ->
                  QueueFaults.ignored(
                      AuthUserChangePasswordRequest.class,
                      AuthUserChangePasswordResponse.getDefaultInstance())),
          new WrongServer(
              "revocations unchecked", "PERM-11", () -> PermissionFaults.unchecked("LeaseRevoke")));

  private WrongServers() {}
}
