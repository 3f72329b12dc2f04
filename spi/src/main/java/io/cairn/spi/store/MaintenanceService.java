// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Maintenance of a member and its cluster (V6-V10). */
@ThreadSafe
public interface MaintenanceService {
  /** The alarms that were listed, raised or cleared. */
  record Alarms(ResponseHeader header, List<Alarm> alarms) {}

  /**
   * The status of a member.
   *
   * @param dbSize bytes that the engine has allocated from the file system
   * @param dbSizeInUse the allocated bytes that are in use
   * @param dbSizeQuota the quota in effect
   * @param leader the leader's id, 0 if none is known
   * @param raftIndex the committed index
   * @param raftAppliedIndex the applied index
   * @param learner whether the member is a learner
   * @param downgradeTarget the target version of a running downgrade, empty if there is none
   * @param alarms the alarms raised
   * @param reachedLimits describes each limit at which the member refuses puts without an alarm
   */
  record Status(
      ResponseHeader header,
      long dbSize,
      long dbSizeInUse,
      long dbSizeQuota,
      long leader,
      long raftIndex,
      long raftAppliedIndex,
      boolean learner,
      String downgradeTarget,
      List<Alarm> alarms,
      List<String> reachedLimits) {
    /** The status of a member that has reached no limit. */
    public Status(
        ResponseHeader header,
        long dbSize,
        long dbSizeInUse,
        long dbSizeQuota,
        long leader,
        long raftIndex,
        long raftAppliedIndex,
        boolean learner,
        String downgradeTarget,
        List<Alarm> alarms) {
      this(
          header,
          dbSize,
          dbSizeInUse,
          dbSizeQuota,
          leader,
          raftIndex,
          raftAppliedIndex,
          learner,
          downgradeTarget,
          alarms,
          List.of());
    }
  }

  /** A hash over the whole database. */
  record Hash(ResponseHeader header, int hash) {}

  /**
   * A hash over the history of keys.
   *
   * @param compactRevision the compact revision, -1 if there never was a compaction
   * @param hashRevision the revision that the hash covers
   */
  record KvHash(ResponseHeader header, int hash, long compactRevision, long hashRevision) {}

  /** The actions of a downgrade request. */
  enum DowngradeAction {
    /** Checks whether a downgrade is possible. */
    VALIDATE,
    /** Starts a downgrade. */
    ENABLE,
    /** Cancels a downgrade. */
    CANCEL,
    /** An unknown enum value (V10). */
    UNKNOWN
  }

  /** The response to a downgrade request. It holds the cluster version in the form major.minor. */
  record Downgrade(ResponseHeader header, String version) {}

  /** Lists, raises or clears alarms. */
  CompletionStage<Alarms> alarm(Caller caller, Alarm.Action action, Alarm alarm);

  /** Returns the status of this member. */
  CompletionStage<Status> status(Caller caller);

  /**
   * Releases unused space of this member's storage engine to the file system. The member keeps
   * serving meanwhile.
   */
  CompletionStage<Void> defragment(Caller caller);

  /** Hashes this member's database. */
  CompletionStage<Hash> hash(Caller caller);

  /**
   * Hashes this member's key history up to {@code revision}. A value of 0 means the current
   * revision.
   */
  CompletionStage<KvHash> hashKv(Caller caller, long revision);

  /** Opens a backup of this member. It has every write that was acknowledged before the call. */
  CompletionStage<BackupStream> backup(Caller caller);

  /** Transfers leadership to another member. */
  CompletionStage<Void> moveLeader(Caller caller, long target);

  /** Checks, starts or cancels a downgrade of the cluster. */
  CompletionStage<Downgrade> downgrade(Caller caller, DowngradeAction action, String version);
}
