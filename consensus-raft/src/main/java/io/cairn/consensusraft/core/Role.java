// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A member's role, with the state that only this role needs. */
sealed interface Role {

  Role copy();

  void addTo(Fingerprint print);

  /** Follows a leader, or waits for the election timeout. */
  final class Follower implements Role {
    /** For how many further ticks this member distrusts its leader. */
    int distrustTicks;

    /**
     * The pre-vote that this member holds while it goes on following. Giving the leader up would
     * fail the member's reads, although the other voters may be content.
     */
    @Nullable Candidate preVote;

    @Override
    public Role copy() {
      Follower copy = new Follower();
      copy.distrustTicks = distrustTicks;
      copy.preVote = preVote == null ? null : preVote.copy();
      return copy;
    }

    @Override
    public void addTo(Fingerprint print) {
      print.add(1).add(distrustTicks).add(preVote != null);
      if (preVote != null) {
        preVote.addTo(print);
      }
    }
  }

  /** The role of a member that is collecting votes, or pre-votes if {@code pre} is true. */
  final class Candidate implements Role {
    final boolean pre;

    /**
     * The token of the log write that makes the candidate's own vote durable. The vote counts only
     * after that write completes.
     */
    final long voteToken;

    // Maps each responding member to whether it granted its vote. The map is sorted so that the
    // state's fingerprint is deterministic.
    final TreeMap<Long, Boolean> votes = new TreeMap<>();

    /** Whether this pre-vote began because the leader was reported gone. */
    boolean isEarly;

    Candidate(boolean pre, long voteToken) {
      this.pre = pre;
      this.voteToken = voteToken;
    }

    int count(boolean granted, Configuration configuration) {
      int count = 0;
      for (int i = 0; i < configuration.voterCount(); i++) {
        Boolean vote = votes.get(configuration.voter(i));
        count += vote != null && vote == granted ? 1 : 0;
      }
      return count;
    }

    @Override
    public Candidate copy() {
      Candidate copy = new Candidate(pre, voteToken);
      copy.votes.putAll(votes);
      copy.isEarly = isEarly;
      return copy;
    }

    @Override
    public void addTo(Fingerprint print) {
      print.add(2).add(pre).add(isEarly).add(votes.size());
      votes.forEach((member, granted) -> print.add(member).add(granted));
    }
  }

  /** Appends proposals and replicates its log. */
  final class Leader implements Role {
    /** The replication progress of every other member, in ascending order of member ID. */
    final List<Progress> followers = new ArrayList<>();

    /** No membership change is accepted before this index is applied. */
    long lastChange;

    /**
     * The index of a membership change that may remove the leader, or one of two voters. The leader
     * refuses commands until the change is applied. Otherwise the removed member could end up with
     * the longest log, and would then refuse to vote for any other member. That could block the
     * election, because candidates still using the old configuration may need its vote.
     */
    long quietUntil;

    /** The target of the leadership transfer in progress, or 0 if there is no transfer. */
    long transferTo;

    /**
     * The target of the last leadership transfer, whether or not the transfer succeeded; 0 for
     * none.
     */
    long triedLast;

    /** The number of ticks since the leadership transfer began. */
    int transferElapsed;

    int heartbeatElapsed;

    /**
     * The size in bytes of the entries that were appended in this term but not yet passed to the
     * state machine.
     */
    long pendingBytes;

    /** Records that clients of {@code member} are waiting for entry {@code index} to commit. */
    void awaitedBy(long member, long index) {
      Progress progress = find(member);
      if (progress != null) {
        progress.awaited = Math.max(progress.awaited, index);
      }
    }

    /** Begins to transfer leadership to {@code voter}. */
    void handOverTo(long voter) {
      transferTo = voter;
      triedLast = voter;
      transferElapsed = 0;
    }

    @Nullable Progress find(long id) {
      for (Progress progress : followers) {
        if (progress.id == id) {
          return progress;
        }
      }
      return null;
    }

    @Override
    public Role copy() {
      Leader copy = new Leader();
      followers.forEach(progress -> copy.followers.add(progress.copy()));
      copy.lastChange = lastChange;
      copy.quietUntil = quietUntil;
      copy.transferTo = transferTo;
      copy.triedLast = triedLast;
      copy.transferElapsed = transferElapsed;
      copy.heartbeatElapsed = heartbeatElapsed;
      copy.pendingBytes = pendingBytes;

      return copy;
    }

    @Override
    public void addTo(Fingerprint print) {
      print
          .add(3)
          .add(lastChange)
          .add(quietUntil)
          .add(transferTo)
          .add(triedLast)
          .add(transferTo == 0 ? 0 : transferElapsed)
          .add(heartbeatElapsed)
          .add(pendingBytes);
      followers.forEach(progress -> progress.addTo(print));
    }
  }
}
