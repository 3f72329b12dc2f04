// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.consensusraft.core.Role.Candidate;
import io.cairn.consensusraft.core.Role.Follower;
import io.cairn.consensusraft.core.Role.Leader;

/**
 * Leader election: timeouts, pre-votes, votes. docs/internals/leadership.md lists the rules.
 *
 * <p>A member that trusts its leader ignores vote requests (dissertation 4.2.3), unless that leader
 * or a majority has already agreed to the campaign. A pre-vote changes no state, so a member that
 * was cut off does not disturb the cluster when it returns (9.6).
 */
final class Elections {
  private final CoreState state;
  private final Replication replication;

  Elections(CoreState state, Replication replication) {
    this.state = state;
    this.replication = replication;
  }

  /** Handles a tick on a member that is not the leader. */
  void tick() {
    if (state.role instanceof Follower follower
        && follower.distrustTicks > 0
        && --follower.distrustTicks == 0) {
      follower.preVote = null;
    }
    state.electionElapsed++;
    if (state.electionElapsed >= state.electionTimeout) {
      state.resetTimer();
      state.loseLeader(LeaderLoss.SILENCE);
      if (mayCampaign()) {
        campaign(state.settings.preVote(), false);
      }
    }
  }

  /** A sole voter campaigns at once: it has no leader to wait for and no votes to collect. */
  void campaignIfSoleVoter() {
    if (state.role instanceof Follower
        && state.configuration.isSoleVoter(state.self)
        && !state.changeUnapplied()) {
      campaign(false, false);
    }
  }

  /**
   * Begins a pre-vote at once if the leader is gone. It succeeds only if a majority has lost the
   * leader too, and a leader that is alive cancels it with its next heartbeat.
   */
  void onGone(long peer) {
    if (state.role instanceof Follower && state.leader == peer) {
      state.loseLeader(LeaderLoss.EXIT);
      if (mayCampaign()) {
        campaign(true, false);
      }
      if (state.role instanceof Candidate candidate) {
        candidate.isEarly = candidate.pre;
      }
    }
  }

  /** Asks the voters whether they distrust the leader too. Earlier grants count no longer. */
  void onDistrust(long term) {
    if (state.role instanceof Follower follower && state.leader != 0 && term == state.term) {
      follower.distrustTicks = state.settings.electionTicks();
      if (mayCampaign()) {
        follower.preVote = new Candidate(true, 0);
        follower.preVote.votes.put(state.self, true);
        requestVotes(true, false);
      }
    }
  }

  void onTimeoutNow() {
    if (mayCampaign()) {
      campaign(false, true);
    }
  }

  void onVoteRequest(Message.VoteRequest request) {
    Message.Header header = request.header();
    if (!request.forced() && trustsLeader()) {
      return;
    }
    // Candidates that begin together would split the vote, so all but one give way.
    if (request.pre()
        && state.role instanceof Follower follower
        && follower.preVote != null
        && precedes(request)) {
      return;
    }
    if (request.pre() && state.role instanceof Candidate candidate && candidate.pre) {
      if (!precedes(request)) {
        state.role = new Follower();
      } else if (candidate.isEarly) {
        // The rival may have ignored the first request, while it still trusted the leader.
        requestVote(header.from(), true, false);
        return;
      }
    }
    if (!request.pre() && header.term() > state.term) {
      state.awaitLeaderOf(header.term());
    }
    boolean free =
        state.vote == header.from()
            || (state.vote == 0 && state.leader == 0)
            || (request.pre() && header.term() > state.term);
    boolean granted = free && upToDate(request);
    if (granted && !request.pre()) {
      state.enterTerm(state.term, header.from());
      state.electionElapsed = 0;
    }
    // When granting a pre-vote, respond with the term that the candidate proposes, not with this
    // member's current term.
    long term = granted ? header.term() : state.term;
    state.out.sendDurably(
        new Message.VoteResponse(state.header(header.from(), term), request.pre(), granted));
    if (free && !granted && isRemoved() && !(state.role instanceof Leader)) {
      // The candidate has not learned of the removal, and may never win without this vote. So this
      // member leads until it has passed on the commit.
      campaign(true, false);
    }
  }

  void onVoteResponse(Message.VoteResponse response) {
    if (state.role instanceof Follower follower && follower.preVote != null) {
      countDistrust(follower.preVote, response);
      return;
    }
    if (!(state.role instanceof Candidate candidate) || candidate.pre != response.pre()) {
      return;
    }
    if (response.granted() && candidate.pre && response.header().term() != state.term + 1) {
      return;
    }
    candidate.votes.putIfAbsent(response.header().from(), response.granted());
    poll(candidate);
  }

  /** The leader's messages go on arriving, so the election that follows must be forced. */
  private void countDistrust(Candidate preVote, Message.VoteResponse response) {
    if (response.pre() && response.granted() && response.header().term() == state.term + 1) {
      preVote.votes.put(response.header().from(), true);
      if (preVote.count(true, state.configuration) >= state.configuration.quorum()
          && mayCampaign()) {
        state.loseLeader(LeaderLoss.DISTRUST);
        campaign(false, true);
      }
    }
  }

  /** Counts the candidate's own vote. Like any other vote, it counts only once it is durable. */
  void onPersisted() {
    if (state.role instanceof Candidate candidate
        && !candidate.pre
        && !candidate.votes.containsKey(state.self)
        && state.durability.isDurable(candidate.voteToken)) {
      candidate.votes.put(state.self, true);
      poll(candidate);
    }
  }

  private void campaign(boolean pre, boolean forced) {
    Candidate candidate = new Candidate(pre, state.durability.nextToken());
    state.loseLeader(LeaderLoss.TAKE_OVER);
    if (!pre) {
      state.enterTerm(state.term + 1, state.self);
    }
    state.role = candidate;
    state.resetTimer();
    requestVotes(pre, forced);
    if (pre) {
      candidate.votes.put(state.self, true);
      poll(candidate);
    }
  }

  private void requestVotes(boolean pre, boolean forced) {
    for (int i = 0; i < state.configuration.voterCount(); i++) {
      long voter = state.configuration.voter(i);
      if (voter != state.self) {
        requestVote(voter, pre, forced);
      }
    }
  }

  private void requestVote(long voter, boolean pre, boolean forced) {
    long term = pre ? state.term + 1 : state.term;
    state.out.sendDurably(
        new Message.VoteRequest(
            state.header(voter, term), pre, forced, state.log.last(), state.log.lastTerm()));
  }

  /** Whether this member has a newer log than a rival, or an equal log and a lower ID. */
  private boolean precedes(Message.VoteRequest rival) {
    return (rival.lastTerm() == state.log.lastTerm() && rival.lastIndex() == state.log.last())
        ? Long.compareUnsigned(state.self, rival.header().from()) < 0
        : !upToDate(rival);
  }

  private void poll(Candidate candidate) {
    int quorum = state.configuration.quorum();
    if (candidate.count(true, state.configuration) >= quorum) {
      if (candidate.pre) {
        campaign(false, false);
      } else {
        replication.becomeLeader();
      }
    } else if (candidate.count(false, state.configuration)
        > state.configuration.voterCount() - quorum) {
      state.becomeFollower(state.term, 0);
    }
  }

  /**
   * Whether this member may campaign. It must be a voter other than the leader, and must have
   * applied all committed membership changes.
   */
  private boolean mayCampaign() {
    return state.configuration.isVoter(state.self)
        && !(state.role instanceof Leader)
        && !state.changeUnapplied();
  }

  /** Whether this member is outside the newest configuration in its log. */
  private boolean isRemoved() {
    return state.configuration.voterCount() > 0
        && state.configuration.find(state.self) == null
        && !state.hasChangeUpTo(state.log.last());
  }

  private boolean trustsLeader() {
    return state.leader != 0
        && !(state.role instanceof Follower follower && follower.distrustTicks > 0)
        && (state.leader == state.self || state.electionElapsed < state.settings.electionTicks());
  }

  private boolean upToDate(Message.VoteRequest request) {
    long lastTerm = state.log.lastTerm();
    return request.lastTerm() > lastTerm
        || (request.lastTerm() == lastTerm && request.lastIndex() >= state.log.last());
  }
}
