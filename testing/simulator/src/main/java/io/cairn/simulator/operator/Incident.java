// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

/** Something that the operator does, or has to recover from. */
public enum Incident {
  /** An empty cluster is set up on Raft, with the URLs, token and archive of any former one. */
  SET_UP_RAFT,
  /** An empty cluster is set up on a new schema. */
  SET_UP_POSTGRES,
  /** A member is restarted with other options than its peers have. */
  OTHER_OPTIONS,
  /** A member starts with an empty directory. */
  LOST_DISK,
  /** A member starts on an older copy of its directory. */
  OLDER_COPY,
  /** A member starts on its volume of a former cluster. */
  FORMER_VOLUME,
  /** Two members exchange their peer URLs. */
  SWAPPED_ADDRESSES,
  /** A value in one engine changes, and its checksum is valid. */
  DIVERGENCE,
  /** A copy of a directory or of the database runs alongside the original, and gets writes. */
  DRILL,
  /** The majority or the schema is lost, and a new cluster is forced. */
  LOST_LOG,
  /** At least half of the voters are lost, and return. The operator may force the wrong member. */
  LOST_SIDE,
  /** After a takeover, machines are killed, started and forced at any moment. */
  CONTESTED_TAKEOVER,
  /** A member of a healthy cluster starts with {@code --force-new-cluster}. */
  NEEDLESS_FORCE,
  /** An older copy of a directory completes a majority. */
  FORK,
  /** The data of two members differs, and no third can decide. */
  DISPUTE,
  /** The database loses its latest commits. */
  DATABASE_TURNED_BACK,
  /** A killed Raft member is forced onto PostgreSQL. */
  OTHER_CONSENSUS,
  /** The archive is restored by time or by revision, once or twice. */
  RESTORE,
  /** A wall clock is wrong by hours for a few seconds. */
  CLOCK_STEP,
  /** While the object store is down, a member catches up and becomes the leader. */
  ARCHIVE_OUTAGE;

  /** Whether the incident can happen to such a cluster. */
  public boolean isPossible(boolean sharesLog, int members) {
    return switch (this) {
      case LOST_DISK, OLDER_COPY -> sharesLog || members >= 3;
      case FORMER_VOLUME, SWAPPED_ADDRESSES, DIVERGENCE -> members >= 3;
      case LOST_SIDE, CONTESTED_TAKEOVER, NEEDLESS_FORCE -> !sharesLog && members >= 2;
      case FORK -> !sharesLog && members == 3;
      case DISPUTE -> members == 2;
      case DATABASE_TURNED_BACK, SET_UP_POSTGRES -> sharesLog;
      case OTHER_CONSENSUS, SET_UP_RAFT -> !sharesLog;
      case OTHER_OPTIONS, DRILL, LOST_LOG, RESTORE, CLOCK_STEP, ARCHIVE_OUTAGE -> true;
    };
  }
}
