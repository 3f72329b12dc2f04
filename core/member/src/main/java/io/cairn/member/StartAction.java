// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import java.io.IOException;

/** What a start does with its data directory. {@link #decide} is a pure function of the facts. */
enum StartAction {
  /** Continues under the stored ids. */
  OPEN,
  /** Asks the other initial members about their cluster, and decides again. */
  SURVEY,
  /** Derives the ids of a new cluster from its initial members. */
  FOUND,
  /** Takes the id under which an operator has added this member. */
  JOIN,
  /** Takes the id of a founder that has never run, once all other founders have confirmed that. */
  JOIN_FOUNDERS,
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
  REFUSE_OVERWRITE,
  REFUSE_OTHER_DIRECTORY,
  REFUSE_SECOND_STORE,
  REFUSE_SEPARATE_STORE,
  REFUSE_SUPERSEDED,
  REFUSE_FORKED,
  REFUSE_FORCE_AGAIN,
  REFUSE_FORCE_ELSEWHERE,
  REFUSE_OUSTED_SURVIVOR,
  REFUSE_UNLISTED_SURVIVOR,
  REFUSE_SEPARATE_SURVIVOR,
  REFUSE_UNFINISHED_REJOIN;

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
    /** The option is still set after a start with it was refused. */
    FORCE_WAS_REFUSED,
    /** The option is still set, and was used up at another address or path. */
    FORCE_USED_ELSEWHERE,
    ACCEPTS_LOSS,
    /** A setting without effect names another directory, which holds a store. */
    OTHER_DIRECTORY,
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
    STORE_IS_OWN,
    /** Another member has taken over, with all that this one had committed. */
    SUPERSEDED,
    /** Another member has taken over, and lacks entries that this one has committed. */
    FORKED,
    /** An unknown member of the same cluster id has called a store that was just founded alone. */
    CALLED,
    /** An unfinished rejoin has moved the member's former data aside. */
    KEPT_DATA,
    SURVEYED,
    /** A cluster that the options do not found lists this member as a founder that never ran. */
    AWAITED,
    /** A cluster that the options do not found has added this member, which has not started. */
    ADDED,
    /** This member has never served. Known when a takeover has asked the peers. */
    UNPUBLISHED,
    /** The log does not list this member. Known when a takeover has read the log. */
    UNLISTED,
    /** The cluster has only ever had this member. Known when it has applied its log. */
    ALONE,
    /** Another founder in the options responds for another cluster. Known when it was asked. */
    FOUNDER_ELSEWHERE
  }

  /** Supplies facts on demand, because some need a database or a file that may be damaged. */
  interface Facts {
    boolean hold(Fact fact) throws IOException;
  }

  static StartAction decide(Facts facts) throws IOException {
    // A moved directory must not take over again, and a forced copy must not pass as the original.
    if (facts.hold(Fact.FORCE_USED_ELSEWHERE)) {
      return REFUSE_FORCE_ELSEWHERE;
    }
    if (facts.hold(Fact.FORCE_WAS_REFUSED)) {
      return REFUSE_FORCE_AGAIN;
    }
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
        && !facts.hold(Fact.HAS_MET_OTHERS)
        && !facts.hold(Fact.CALLED)) {
      return FORGET;
    }
    if (!isShared && !facts.hold(Fact.HAS_LOG)) {
      return REFUSE_MISSING_LOG;
    }

    if (wantsSeed && facts.hold(Fact.SEEDABLE) && !facts.hold(Fact.STORE_IS_OWN)) {
      return facts.hold(Fact.STORE_EXISTS) ? REFUSE_OVERWRITE : SEED;
    }
    return isShared && facts.hold(Fact.REMOVED) ? RENEW_ID : whenOpen(facts);
  }

  /** The last part of {@link #decide}. A start repeats it whenever it has learned more. */
  static StartAction whenOpen(Facts facts) throws IOException {
    if (facts.hold(Fact.FORCED)) {
      if (facts.hold(Fact.UNLISTED)) {
        return facts.hold(Fact.KEPT_DATA) ? REFUSE_UNFINISHED_REJOIN : REFUSE_UNLISTED_SURVIVOR;
      }
      // It has no leader because its founders have another store, and not because they are lost.
      if (facts.hold(Fact.UNPUBLISHED) && facts.hold(Fact.FOUNDER_ELSEWHERE)) {
        return REFUSE_SEPARATE_SURVIVOR;
      }
      boolean isOusted = facts.hold(Fact.SUPERSEDED) || facts.hold(Fact.FORKED);
      return isOusted && !facts.hold(Fact.ACCEPTS_LOSS) ? REFUSE_OUSTED_SURVIVOR : OPEN;
    }
    if (facts.hold(Fact.FORKED)) {
      return REFUSE_FORKED;
    }
    if (facts.hold(Fact.SUPERSEDED)) {
      return REFUSE_SUPERSEDED;
    }
    if (facts.hold(Fact.CALLED)) {
      return REFUSE_SECOND_STORE;
    }
    return facts.hold(Fact.ALONE) && facts.hold(Fact.FOUNDER_ELSEWHERE)
        ? REFUSE_SEPARATE_STORE
        : OPEN;
  }

  private static StartAction whenEmpty(Facts facts) throws IOException {
    if (facts.hold(Fact.OTHER_DIRECTORY)) {
      return REFUSE_OTHER_DIRECTORY;
    }
    if (!facts.hold(Fact.SHARED_LOG)) {
      if (facts.hold(Fact.FORCED)) {
        return facts.hold(Fact.KEPT_DATA) ? REFUSE_UNFINISHED_REJOIN : REFUSE_EMPTY_SURVIVOR;
      }
      // This founder asks its peers again and again, and they must be able to ask it at once.
      if (!facts.hold(Fact.JOINS) && facts.hold(Fact.MAY_ASK_PEERS)) {
        return ASK_PEERS;
      }
      if (!facts.hold(Fact.SURVEYED)) {
        return SURVEY;
      }
      if (facts.hold(Fact.AWAITED)) {
        return JOIN_FOUNDERS;
      }
      if (facts.hold(Fact.MAY_ASK_PEERS)) {
        return ASK_PEERS;
      }
      return facts.hold(Fact.JOINS) || facts.hold(Fact.ADDED) ? JOIN : FOUND;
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
