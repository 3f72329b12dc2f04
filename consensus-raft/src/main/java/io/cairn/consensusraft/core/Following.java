// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.consensusraft.core.Role.Follower;
import io.cairn.consensusraft.core.Role.Leader;
import io.cairn.internal.InvariantViolation;
import java.util.List;

/** Handles the messages that a leader sends: appends, commit notices, heartbeats and snapshots. */
final class Following {
  private final CoreState state;

  Following(CoreState state) {
    this.state = state;
  }

  void onAppend(Message.AppendRequest request) {
    long leader = request.header().from();
    follow(leader);
    long prev = request.prevIndex();
    if (prev < state.commit) {
      // This append is outdated, because it starts before the commit index. Acknowledge the
      // committed entries without comparing them: every leader has the same committed entries.
      accept(leader, state.commit);
      return;
    }
    if (state.log.term(prev) != request.prevTerm()) {
      reject(leader, prev, request.prevTerm());
      return;
    }
    appendMissing(request.entries());
    long verified = prev + request.entries().size();
    state.commitTo(Math.min(request.commit(), verified));
    accept(leader, verified);
  }

  void onCommitNotice(Message.CommitNotice notice) {
    follow(notice.header().from());
    // The log is known to match the leader's log only up to notice.index(). Do not commit beyond
    // that index, because the leader may still replace later entries. Appends follow the same rule.
    if (state.log.term(notice.index()) == notice.term()) {
      state.commitTo(Math.min(notice.commit(), notice.index()));
    }
  }

  void onHeartbeat(Message.Heartbeat heartbeat) {
    long leader = heartbeat.header().from();
    follow(leader);
    // The commit index in a heartbeat never exceeds the index that this member has acknowledged. If
    // the log ends before that commit index, this member has lost acknowledged entries and must
    // stop.
    if (heartbeat.commit() > state.log.last()) {
      throw new InvariantViolation(
          "this member has lost entries that it acknowledged to the leader: its data directory is"
              + " an older copy; remove the member, then add it again with an empty directory");
    }
    state.commitTo(heartbeat.commit());
    state.out.send(new Message.HeartbeatResponse(state.header(leader), heartbeat.round()));
  }

  void onInstallSnapshot(Message.InstallSnapshot install) {
    long leader = install.header().from();
    follow(leader);
    SnapshotPoint point = install.point();
    if (point.index() <= state.commit) {
      accept(leader, state.commit);
      return;
    }
    if (state.log.term(point.index()) == point.term()) {
      // The log already holds the entry that the snapshot ends with. It is enough to advance the
      // commit index.
      state.commitTo(point.index());
      accept(leader, point.index());
      return;
    }
    state.log.resetTo(point.index(), point.term(), state.handedOut, state.out);
    // The old log has been discarded. Its entries from the snapshot's index on must not count as
    // durable, even if they were synced.
    state.durability.truncatedFrom(point.index());
    state.commit = point.index();
    state.handedOut = point.index();
    state.applied = point.index();
    state.applyingBytes = 0;
    state.unloggedBytes = 0;
    state.configuration = point.configuration();
    state.out.installSnapshot(point);
    accept(leader, point.index());
  }

  /**
   * Called after entries have been applied. The backlog has shrunk, so delayed acknowledgements may
   * now be sent.
   */
  void onApplied() {
    if (state.role instanceof Follower
        && state.leader != 0
        && state.accepted < state.verified
        && lastAcknowledgeable(state.verified) > state.accepted) {
      accept(state.leader, state.verified);
    }
  }

  /**
   * Returns the highest index that this member may acknowledge. The result is at most {@code
   * verified}.
   *
   * <p>A member may apply entries more slowly than it receives them, and fall ever further behind.
   * To prevent this, the member delays its acknowledgements while its backlog is too large. The
   * delay slows the leader down, because a leader allows only a limited amount of unacknowledged
   * data. At the start of a term there is no delay, however large the backlog is: a new leader can
   * neither commit nor serve reads until a quorum has the term's first entry.
   */
  private long lastAcknowledgeable(long verified) {
    boolean delays = state.applied < state.commit && state.termStarted();
    long bytesMax = delays ? state.settings.unappliedBytesMax() : Long.MAX_VALUE;
    return state.log.acknowledge(verified, bytesMax);
  }

  /** Accepts the sender as the leader of this term and restarts the election timer. */
  private void follow(long leader) {
    InvariantViolation.check(!(state.role instanceof Leader), "a term has at most one leader");
    InvariantViolation.check(
        state.leader == 0 || state.leader == leader, "a term has at most one leader");
    if (state.role instanceof Follower) {
      state.learnLeader(leader);
      state.electionElapsed = 0;
    } else {
      state.becomeFollower(state.term, leader);
    }
  }

  /**
   * Appends the entries that the log lacks. The log is truncated only if one of its entries
   * conflicts with the request. A log that is merely longer than the request is left intact,
   * because the request may be old and have arrived late.
   */
  private void appendMissing(List<Entry> entries) {
    for (Entry entry : entries) {
      long term = state.log.term(entry.index());
      if (term == entry.term()) {
        continue;
      }
      if (term >= 0) {
        InvariantViolation.check(
            entry.index() > state.commit, "committed entries are never replaced");
        state.log.truncateFrom(entry.index(), state.out);
        state.durability.truncatedFrom(entry.index());
      }
      state.log.append(entry.withoutOrigin());
    }
  }

  private void accept(long leader, long verified) {
    long match = lastAcknowledgeable(verified);
    state.verified = Math.max(state.verified, verified);
    state.accepted = Math.max(state.accepted, match);
    state.out.sendDurably(new Message.AppendAccepted(state.header(leader), match));
  }

  private void reject(long leader, long prev, long prevTerm) {
    // Tell the leader where to retry. Up to index prev, the leader's entries have terms of at most
    // prevTerm. Local entries with a higher term cannot match, so the hint skips them.
    long hint = Math.max(state.commit, state.log.lastWithTermAtMost(prev, prevTerm, state.commit));
    state.out.sendDurably(
        new Message.AppendRejected(
            state.header(leader), prev, hint, Math.max(0, state.log.term(hint))));
  }
}
