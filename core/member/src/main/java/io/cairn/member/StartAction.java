// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import java.io.IOException;

/** What a start does with its data directory. {@link #decide} is a pure function of the facts. */
enum StartAction {
  /** Continues under the stored ids. */
  OPEN,
  /** Derives the ids of a new cluster from its initial members. */
  FOUND,
  /** Takes the id under which an operator has added this member. */
  JOIN,
  /** Founds the cluster if all peers confirm that it is new, and otherwise asks them for an id. */
  ASK_PEERS,
  /** Asks the cluster for a new id, and then moves the old files aside. */
  REJOIN,
  /** Deletes the files of a first start that failed before any peer or client was served. */
  RETRY_FIRST_START,
  /** Deletes the files of a sole member whose backend has kept no data. */
  FORGET,
  /** Joins the shared log, and creates it if it is missing. */
  OPEN_STORE,
  /** Joins the shared log that was found. */
  JOIN_STORE,
  /** Keeps the data, and joins the shared log again under a new id. */
  RENEW_ID,
  /** Creates the missing shared log from this member's data. */
  SEED,
  REFUSE_OTHER_BACKEND,
  REFUSE_OTHER_CONSENSUS,
  REFUSE_MISSING_LOG,
  REFUSE_MISSING_STORE,
  REFUSE_EMPTY_SURVIVOR,
  REFUSE_OVERWRITE;

  /**
   * What the start then does with the storage engine. The consensus engine must exist first,
   * because its log tells which storage engine is in use.
   */
  enum Engine {
    USE,
    USE_DAMAGED,
    /** Replaces it with a snapshot from the leader, and restarts. */
    FETCH,
    /** Replaces it with an empty engine, which the shared log fills. */
    REFILL;

    static Engine decide(boolean isDamaged, boolean mayRebuild, boolean needsMajority) {
      if (isDamaged && mayRebuild) {
        return needsMajority ? FETCH : REFILL;
      }
      return isDamaged ? USE_DAMAGED : USE;
    }
  }

  /** The options of a start, and what it finds. */
  enum Fact {
    /** {@code --force-new-cluster}, unless it is used up. */
    FORCED,
    /** {@code --initial-cluster-state=existing}. */
    JOINS,
    /** {@code --auto-rejoin} is in effect, and the initial cluster has other members. */
    MAY_ASK_PEERS,
    /** The initial cluster is new and consists of this member. */
    SOLE_FOUNDER,
    VOLATILE_BACKEND,
    SHARED_LOG,
    /** The shared log can be looked up without creating it, and can check a seed. */
    SEEDABLE,
    /** The previous run of this process has found that the log is lost. */
    LOG_LOST,
    HAS_IDENTITY,
    HAS_STARTED,
    HAS_LOG,
    HAS_MET_OTHERS,
    OTHER_BACKEND,
    OTHER_CONSENSUS,
    /** The member has been removed from a shared log. */
    REMOVED,
    STORE_EXISTS,
    /** The directory has followed the shared log that exists. */
    STORE_IS_OWN
  }

  /** Supplies facts on demand, because some need a database or a file that may be damaged. */
  interface Facts {
    boolean hold(Fact fact) throws IOException;
  }

  static StartAction decide(Facts facts) throws IOException {
    if (facts.hold(Fact.LOG_LOST)) {
      return REJOIN;
    }
    if (!facts.hold(Fact.HAS_IDENTITY)) {
      return whenEmpty(facts);
    }
    if (!facts.hold(Fact.HAS_STARTED)) {
      return RETRY_FIRST_START;
    }
    boolean isShared = facts.hold(Fact.SHARED_LOG);
    boolean wantsSeed = isShared && facts.hold(Fact.FORCED);
    if (facts.hold(Fact.OTHER_CONSENSUS) && !wantsSeed) {
      return REFUSE_OTHER_CONSENSUS;
    }
    if (facts.hold(Fact.OTHER_BACKEND)) {
      return REFUSE_OTHER_BACKEND;
    }
    // A replay would restore only a part of the state. But a member that has peers must keep its
    // log, which holds its votes and the entries that it has acknowledged.
    if (facts.hold(Fact.VOLATILE_BACKEND)
        && facts.hold(Fact.SOLE_FOUNDER)
        && !facts.hold(Fact.HAS_MET_OTHERS)) {
      return FORGET;
    }
    if (!isShared && !facts.hold(Fact.HAS_LOG)) {
      return REFUSE_MISSING_LOG;
    }

    if (wantsSeed && facts.hold(Fact.SEEDABLE) && !facts.hold(Fact.STORE_IS_OWN)) {
      return facts.hold(Fact.STORE_EXISTS) ? REFUSE_OVERWRITE : SEED;
    }
    return isShared && facts.hold(Fact.REMOVED) ? RENEW_ID : OPEN;
  }

  private static StartAction whenEmpty(Facts facts) throws IOException {
    if (!facts.hold(Fact.SHARED_LOG)) {
      if (facts.hold(Fact.FORCED)) {
        return REFUSE_EMPTY_SURVIVOR;
      }
      if (facts.hold(Fact.MAY_ASK_PEERS)) {
        return ASK_PEERS;
      }
      return facts.hold(Fact.JOINS) ? JOIN : FOUND;
    }
    boolean mayCreate = !facts.hold(Fact.FORCED) && !facts.hold(Fact.JOINS);
    if (mayCreate || !facts.hold(Fact.SEEDABLE)) {
      return OPEN_STORE;
    }
    if (facts.hold(Fact.STORE_EXISTS)) {
      return JOIN_STORE;
    }
    return facts.hold(Fact.FORCED) ? REFUSE_EMPTY_SURVIVOR : REFUSE_MISSING_STORE;
  }
}
