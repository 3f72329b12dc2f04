// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.Rng;

/**
 * The Raft state of one member, which the core's components share. The indexes always satisfy
 * {@code applied <= handedOut <= commit}.
 */
final class CoreState {
  final long self;
  final long incarnation;
  final Settings settings;
  final Rng rng;
  final Log log;
  final Durability durability;
  final ReadIndexQueue reads;

  long term;
  long vote;

  /** The known leader of this term, or 0. */
  long leader;

  /** Why the last known leader was given up. */
  LeaderLoss leaderLoss = LeaderLoss.LATER_TERM;

  long commit;

  /** The index of the last entry that was passed to the state machine. */
  long handedOut;

  /** The index of the last entry that the state machine has applied. */
  long applied;

  /**
   * The size in bytes of the entries that were passed to the state machine but have not been
   * applied yet.
   */
  long applyingBytes;

  /**
   * The size in bytes of the entries that were passed to the state machine but are not yet durable
   * on this member.
   */
  long unloggedBytes;

  /** The limit on {@code unloggedBytes}; see {@link Input.UnloggedLimit}. */
  int unloggedBytesMax;

  /** Whether entry payloads are being read from disk so that the entries can be applied. */
  boolean readsBack;

  /**
   * The last index up to which this member's log is known to match the log of the current leader.
   */
  long verified;

  /** The last index that this member has acknowledged to this term's leader. */
  long accepted;

  Configuration configuration;
  Role role = new Role.Follower();
  int electionElapsed;
  int electionTimeout;

  /** Collects the effects of the current step. */
  EffectsBuilder out = new EffectsBuilder();

  CoreState(Recovered recovered, Log log, Settings settings, Rng rng) {
    this.self = recovered.self();
    this.incarnation = recovered.incarnation();
    this.settings = settings;
    this.rng = rng;
    this.log = log;
    this.durability = new Durability(log.last(), recovered.hardState());
    this.reads = new ReadIndexQueue(rng.split("read-index").next() >>> 2);
    this.term = recovered.hardState().term();
    this.vote = recovered.hardState().vote();
    this.applied = recovered.applied();
    this.handedOut = applied;
    this.commit = Math.max(applied, Math.min(recovered.hardState().commit(), log.last()));
    this.configuration = recovered.configuration();
    resetTimer();
  }

  private CoreState(CoreState other, Rng rng) {
    this.self = other.self;
    this.incarnation = other.incarnation;
    this.settings = other.settings;
    this.rng = rng;
    this.log = other.log.copy();
    this.durability = other.durability.copy();
    this.reads = other.reads.copy();
    this.term = other.term;
    this.vote = other.vote;
    this.leader = other.leader;
    this.leaderLoss = other.leaderLoss;
    this.commit = other.commit;
    this.handedOut = other.handedOut;
    this.applied = other.applied;
    this.applyingBytes = other.applyingBytes;
    this.unloggedBytes = other.unloggedBytes;
    this.unloggedBytesMax = other.unloggedBytesMax;
    this.readsBack = other.readsBack;
    this.verified = other.verified;
    this.accepted = other.accepted;
    this.configuration = other.configuration;
    this.role = other.role.copy();
    this.electionElapsed = other.electionElapsed;
    this.electionTimeout = other.electionTimeout;
  }

  CoreState copy(Rng rngOfCopy) {
    return new CoreState(this, rngOfCopy);
  }

  Message.Header header(long to) {
    return new Message.Header(self, to, term, incarnation);
  }

  Message.Header header(long to, long termOfMessage) {
    return new Message.Header(self, to, termOfMessage, incarnation);
  }

  /** Restarts the election timer with a new random timeout. */
  void resetTimer() {
    electionElapsed = 0;
    electionTimeout = settings.electionTicks() + rng.below(settings.electionTicks());
  }

  /**
   * Becomes a follower of {@code newLeader} (0 if unknown) in {@code newTerm}, which must be at
   * least the current term.
   */
  void becomeFollower(long newTerm, long newLeader) {
    enterTerm(newTerm, newTerm == term ? vote : 0);
    role = new Role.Follower();
    learnLeader(newLeader);
    resetTimer();
  }

  /**
   * Called when a candidate has a newer term. This member adopts that term, and becomes a follower
   * with no known leader. The election timer keeps running, and is restarted only if this member
   * grants its vote (Raft paper, 5.2). Otherwise, candidates with outdated logs could restart the
   * timer again and again. This member would then never campaign, even if it were the only member
   * that could win.
   */
  void awaitLeaderOf(long newTerm) {
    boolean led = role instanceof Role.Leader;
    enterTerm(newTerm, 0);
    role = new Role.Follower();
    learnLeader(0);
    if (led) {
      resetTimer(); // A leader was using the timer for its quorum check.
    }
  }

  /** Sets the term and the vote. Both must be durable before another member learns of them. */
  void enterTerm(long newTerm, long newVote) {
    InvariantViolation.check(newTerm >= term, "terms never decrease");
    InvariantViolation.check(
        newTerm > term || vote == 0 || vote == newVote, "a member votes at most once per term");
    if (newTerm != term) {
      leaderLoss = leader == 0 ? leaderLoss : LeaderLoss.LATER_TERM;
      verified = 0;
      accepted = 0;
    }
    if (newTerm != term || newVote != vote) {
      term = newTerm;
      vote = newVote;
      out.hardStateChanged();
    }
  }

  void learnLeader(long newLeader) {
    if (leader != newLeader) {
      if (leader != 0) {
        reads.leaderLost(out);
      }
      leader = newLeader;
    }
  }

  void loseLeader(LeaderLoss why) {
    if (leader != 0) {
      leaderLoss = why;
      learnLeader(0);
    }
  }

  void commitTo(long index) {
    if (index > commit) {
      InvariantViolation.check(index <= log.last(), "the commit index stays within the log");
      commit = index;
    }
  }

  /**
   * Whether an entry of the current term has been committed. If so, the commit index is up to date.
   */
  boolean termStarted() {
    return log.term(commit) == term;
  }

  /** Whether a committed membership change is still to be applied. */
  boolean changeUnapplied() {
    return hasChangeUpTo(commit);
  }

  /** Whether an entry that has not been applied, up to {@code last}, is a membership change. */
  boolean hasChangeUpTo(long last) {
    for (long index = applied + 1; index <= last; index++) {
      if (log.kind(index) == EntryKind.CONFIGURATION) {
        return true;
      }
    }
    return false;
  }

  Effects.RoleView view() {
    Effects.RoleKind kind =
        switch (role) {
          case Role.Follower _ -> Effects.RoleKind.FOLLOWER;
          case Role.Candidate candidate ->
              candidate.pre ? Effects.RoleKind.PRE_CANDIDATE : Effects.RoleKind.CANDIDATE;
          case Role.Leader _ -> Effects.RoleKind.LEADER;
        };
    return new Effects.RoleView(
        kind, leader, term, kind == Effects.RoleKind.LEADER && termStarted(), commit);
  }

  long fingerprint() {
    Fingerprint print = new Fingerprint();
    print.add(self).add(incarnation).add(term).add(vote).add(leader);
    print.add(commit).add(handedOut).add(applied).add(electionElapsed).add(electionTimeout);
    print.add(accepted < verified ? verified - accepted : 0).add(configuration).add(readsBack);
    print.add(unloggedBytesMax);
    log.addTo(print);
    durability.addTo(print);
    reads.addTo(print);
    role.addTo(print);
    return print.value();
  }
}
