// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.consensusraft.core.Effects.DropReason;
import io.cairn.consensusraft.core.Role.Leader;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of Raft. This class appends proposals, replicates the log, and advances the
 * commit index.
 *
 * <p>A step processes all its inputs before it builds any messages. If several entries arrive
 * together, each follower therefore gets them in one append.
 */
final class Replication {
  private final CoreState state;

  Replication(CoreState state) {
    this.state = state;
  }

  void becomeLeader() {
    Leader leader = new Leader();
    state.role = leader;
    state.learnLeader(state.self);
    state.electionElapsed = 0;
    // Accept no membership change until the existing log is applied, because any unapplied entry
    // may itself be a membership change (Raft dissertation, 4.1).
    leader.lastChange = state.log.last();
    for (long index = state.applied + 1; index <= state.log.last(); index++) {
      if (state.log.kind(index) == EntryKind.CONFIGURATION) {
        leader.quietUntil = index;
      }
    }
    // A leader cannot commit entries from earlier terms directly (Raft paper, figure 8). Append a
    // no-op entry, because committing it also commits all earlier entries.
    append(leader, EntryKind.NOOP, Bytes.EMPTY, null);
    followConfiguration(leader, false);
  }

  void propose(Input.Propose proposals) {
    Leader leader = leaderFor(proposals.expectedTerm());
    for (int i = 0; i < proposals.payloads().size(); i++) {
      Bytes payload = proposals.payloads().get(i);
      Object origin = proposals.origins().get(i);
      DropReason refusal = refusal(leader, payload);
      if (refusal != null) {
        state.out.drop(origin, refusal);
      } else if (leader != null) {
        append(leader, EntryKind.COMMAND, payload, origin);
      }
    }
  }

  void proposeChange(Input.ProposeChange change) {
    Leader leader = leaderFor(change.expectedTerm());
    DropReason refusal = refusal(leader, change.payload());
    if (refusal != null) {
      state.out.drop(change.origin(), refusal);
    } else if (leader == null || !state.termStarted()) {
      state.out.drop(change.origin(), DropReason.TERM_START_PENDING);
    } else if (leader.lastChange > state.applied) {
      state.out.drop(change.origin(), DropReason.CHANGE_PENDING);
    } else {
      append(leader, EntryKind.CONFIGURATION, change.payload(), change.origin());
      leader.lastChange = state.log.last();
      if (change.leaves() || state.configuration.voterCount() == 2) {
        leader.quietUntil = state.log.last();
      }
    }
  }

  void bind(Bytes payload) {
    if (state.role instanceof Leader leader && refusal(leader, payload) == null) {
      append(leader, EntryKind.BINDING, payload, null);
    }
  }

  void transfer(long to) {
    if (state.role instanceof Leader leader
        && to != state.self
        && state.configuration.isVoter(to)) {
      leader.handOverTo(to);
      Progress progress = leader.find(to);
      if (progress != null) {
        transferIfCaughtUp(leader, progress);
      }
    }
  }

  /** Handles a tick on the leader. */
  void tick(Leader leader) {
    state.electionElapsed++;
    if (state.electionElapsed >= state.settings.electionTicks()) {
      state.electionElapsed = 0;
      if (!heardFromQuorum(leader)) {
        state.loseLeader(LeaderLoss.NO_MAJORITY);
        state.becomeFollower(state.term, 0);
        return;
      }
    }
    if (leader.transferTo != 0 && ++leader.transferElapsed >= state.settings.electionTicks()) {
      // The leadership transfer has timed out. Cancel it, so that this leader accepts proposals
      // again.
      leader.transferTo = 0;
      if (!state.configuration.isVoter(state.self)) {
        chooseSuccessor(leader);
      }
    }
    leader.heartbeatElapsed++;
    if (leader.heartbeatElapsed >= state.settings.heartbeatTicks()) {
      leader.heartbeatElapsed = 0;
      leader.followers.forEach(progress -> progress.mayRepeat = true);
      sendHeartbeats(leader);
    }
  }

  void onAccepted(Leader leader, Message.AppendAccepted accepted) {
    Progress progress = leader.find(accepted.header().from());
    if (progress == null) {
      return;
    }
    InvariantViolation.check(
        accepted.match() <= state.log.last(),
        "no follower acknowledges entries beyond the leader's log");
    progress.active = true;
    if (leader.transferTo == progress.id
        && progress.next > state.log.last()
        && accepted.match() > progress.match) {
      // The successor's last entries are arriving, so a slow link does not end the transfer.
      leader.transferElapsed = 0;
    }
    progress.accepted(accepted.match(), Math.min(state.log.cut(), state.log.base()));
    transferIfCaughtUp(leader, progress);
  }

  void onRejected(Leader leader, Message.AppendRejected rejected) {
    Progress progress = leader.find(rejected.header().from());
    if (progress != null) {
      progress.active = true;
      long guess =
          state.log.lastWithTermAtMost(
              rejected.hintIndex(),
              rejected.hintTerm(),
              Math.min(rejected.hintIndex(), state.log.base()));
      progress.rejected(rejected.rejectedIndex(), guess);
    }
  }

  void onHeartbeatResponse(Leader leader, Message.HeartbeatResponse response) {
    Progress progress = leader.find(response.header().from());
    if (progress != null) {
      progress.active = true;
      progress.confirmedRound = Math.max(progress.confirmedRound, response.round());
      if (progress.mayRepeat) {
        progress.mayRepeat = false;
        progress.paused = false;
        progress.due |= progress.match < state.log.last();
        // If leadership is being transferred to this follower, send TimeoutNow again. The earlier
        // message may have been lost, or the follower may have ignored it because of an unapplied
        // membership change.
        transferIfCaughtUp(leader, progress);
      }
    }
  }

  /** Counts a sign of life toward the next check of the quorum. */
  void onHeard(Leader leader, long peer) {
    Progress progress = leader.find(peer);
    if (progress != null) {
      progress.active = true;
    }
  }

  void onSnapshotDone(Leader leader, Input.SnapshotDone done) {
    Progress progress = leader.find(done.to());
    if (progress != null && progress.state == Progress.State.SNAPSHOT) {
      progress.probeFrom(Math.max(progress.match, done.index()) + 1);
      // If the transfer failed, pause until the follower responds again. That response starts a new
      // transfer.
      progress.paused = done.index() == 0;
    }
  }

  void onUnreachable(Leader leader, long peer) {
    Progress progress = leader.find(peer);
    if (progress != null && progress.state == Progress.State.REPLICATE) {
      progress.probeFrom(progress.match + 1);
      progress.paused = true;
    }
  }

  void onPaged(Leader leader, Input.Paged paged) {
    Progress progress = leader.find(paged.to());
    if (progress == null || !progress.paging) {
      return;
    }
    progress.paging = false;
    if (!paged.entries().isEmpty() && paged.prevIndex() == progress.next - 1 && progress.ready()) {
      sendAppend(progress, paged.prevIndex(), paged.prevTerm(), paged.entries());
    }
  }

  /** Called when a membership change has been applied. */
  void followConfiguration(Leader leader, boolean active) {
    leader.followers.removeIf(progress -> state.configuration.find(progress.id) == null);
    int position = 0;
    for (Configuration.Member member : state.configuration.members()) {
      if (member.id() == state.self) {
        continue;
      }
      if (position == leader.followers.size() || leader.followers.get(position).id != member.id()) {
        Progress progress = new Progress(member.id(), state.log.last() + 1, state.settings);
        if (!active) {
          // This member has just been elected. Include its new no-op entry in the first probe.
          progress.next = state.log.last();
        }
        progress.active = active;
        leader.followers.add(position, progress);
      }
      position++;
    }
    if (!state.configuration.isVoter(leader.transferTo)) {
      leader.transferTo = 0;
    }
    if (!state.configuration.isVoter(state.self)) {
      // This leader has committed a change that removes it from the voters. It keeps leading until
      // another member takes over, but it accepts no proposals and does not count itself toward a
      // quorum. Stepping down at once could block the election. A candidate that has not learned of
      // the commit still uses the old configuration, so it may need this member's vote. But this
      // member does not vote for a candidate with a shorter log.
      chooseSuccessor(leader);
    }
  }

  /** Advances the commit index to the last entry of this term that is durable on a quorum. */
  void advanceCommit(Leader leader) {
    Configuration configuration = state.configuration;
    long[] acknowledged = new long[configuration.voterCount()];
    for (int i = 0; i < acknowledged.length; i++) {
      Progress progress = leader.find(configuration.voter(i));
      acknowledged[i] = progress == null ? state.durability.durable() : progress.match;
    }
    Arrays.sort(acknowledged);
    long index = acknowledged[acknowledged.length - configuration.quorum()];
    if (index > state.commit && state.log.term(index) == state.term) {
      state.commitTo(index);
    }
  }

  /** Sends each follower its missing entries, up to the limit on unacknowledged appends. */
  void sendAll(Leader leader) {
    for (Progress progress : leader.followers) {
      while (progress.ready() && sendNext(leader, progress)) {}
    }
  }

  void sendHeartbeats(Leader leader) {
    long round = state.reads.round();
    for (Progress progress : leader.followers) {
      long commit = Math.min(progress.match, state.commit);
      state.out.send(new Message.Heartbeat(state.header(progress.id), commit, round));
    }
  }

  /**
   * Returns the highest index that every follower has acknowledged. A follower is ignored if it
   * needs entries older than the in-memory log, because the leader serves it from disk anyway.
   */
  long heldByAll() {
    long held = Long.MAX_VALUE;
    if (state.role instanceof Leader leader) {
      for (Progress progress : leader.followers) {
        if (progress.match >= state.log.base()) {
          held = Math.min(held, progress.match);
        }
      }
    }
    return held;
  }

  /** Whether a quorum, this member included, has confirmed the newest read-index round. */
  boolean roundConfirmed(Leader leader) {
    int confirmed = state.configuration.isVoter(state.self) ? 1 : 0;
    for (Progress progress : leader.followers) {
      if (progress.confirmedRound >= state.reads.round()
          && state.configuration.isVoter(progress.id)) {
        confirmed++;
      }
    }
    return confirmed >= state.configuration.quorum();
  }

  private @Nullable Leader leaderFor(long expectedTerm) {
    return state.role instanceof Leader leader && (expectedTerm == 0 || expectedTerm == state.term)
        ? leader
        : null;
  }

  private @Nullable DropReason refusal(@Nullable Leader leader, Bytes payload) {
    if (leader == null) {
      return DropReason.NOT_LEADER;
    }
    if (leader.transferTo != 0 || leader.quietUntil > state.applied) {
      return DropReason.TRANSFERRING;
    }
    // Limit the total size of pending proposals. If none is pending, accept a proposal of any size.
    // Even a committed entry can still be pending: followers with faster disks can form a quorum
    // first, and the leader keeps the entry in memory until its own write is durable.
    long weight = leader.pendingBytes + payload.length();
    return leader.pendingBytes > 0 && weight > state.settings.pendingBytesMax()
        ? DropReason.OVERLOADED
        : null;
  }

  private void append(Leader leader, EntryKind kind, Bytes payload, @Nullable Object origin) {
    Entry entry =
        new Entry(
            state.log.last() + 1,
            state.term,
            kind,
            Entry.CURRENT_FORMAT,
            (byte) 0,
            payload,
            origin);
    state.log.append(entry);
    leader.pendingBytes += entry.weight();
    if (origin instanceof Forwarded forwarded) {
      leader.awaitedBy(forwarded.member(), entry.index());
    }
  }

  private boolean sendNext(Leader leader, Progress progress) {
    long prev = progress.next - 1;
    if (prev < state.log.base() || state.log.isStored(progress.next)) {
      if (prev < state.log.cut()) {
        progress.snapshot();
        state.out.sendSnapshot(progress.id);
      } else {
        progress.paging = true;
        // If the limit on unacknowledged appends is reached, send a single entry to find out
        // whether earlier appends were lost.
        int bytesMax = progress.inflight.full() ? 1 : state.settings.appendBytesMax();
        state.out.page(progress.id, progress.next, bytesMax);
      }
      return false;
    }
    List<Entry> entries =
        progress.due && progress.inflight.full()
            ? List.of()
            : state.log.slice(progress.next, state.settings.appendBytesMax());
    if (entries.isEmpty() && !progress.due && progress.state == Progress.State.REPLICATE) {
      // While an append is in flight, a separate commit notice is usually unnecessary: the
      // acknowledgement may trigger another append, which carries the commit index. Send the notice
      // anyway if the follower's clients are waiting for the commit, or if a membership change is
      // pending. The change may remove this follower, which would then get no further messages.
      if (progress.sentCommit < state.commit
          && (progress.inflight.isEmpty()
              || progress.sentCommit < progress.awaited
              || leader.lastChange > state.applied)) {
        progress.sentCommit = state.commit;
        state.out.send(
            new Message.CommitNotice(
                state.header(progress.id), prev, state.log.term(prev), state.commit));
      }
      return false;
    }
    sendAppend(progress, prev, state.log.term(prev), entries);
    return !entries.isEmpty();
  }

  private void sendAppend(Progress progress, long prev, long prevTerm, List<Entry> entries) {
    int bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.weight();
    }
    progress.sent(prev + entries.size(), bytes, entries.isEmpty(), state.commit);
    state.out.send(
        new Message.AppendRequest(
            state.header(progress.id), prev, prevTerm, entries, state.commit));
  }

  private void transferIfCaughtUp(Leader leader, Progress progress) {
    if (leader.transferTo == progress.id && progress.match == state.log.last()) {
      state.out.send(new Message.TimeoutNow(state.header(progress.id)));
    }
  }

  private boolean heardFromQuorum(Leader leader) {
    int heard = state.configuration.isVoter(state.self) ? 1 : 0;
    for (Progress progress : leader.followers) {
      heard += progress.active && state.configuration.isVoter(progress.id) ? 1 : 0;
      progress.active = false;
    }
    return heard >= state.configuration.quorum();
  }

  /** Begins to transfer leadership to the best successor, if there is one. */
  private void chooseSuccessor(Leader leader) {
    Progress best = findSuccessor(leader);
    if (best != null) {
      leader.handOverTo(best.id);
      transferIfCaughtUp(leader, best);
    }
  }

  /**
   * Returns the voter that has acknowledged the most entries, preferring voters that are
   * replicating from this leader. Ties are broken round-robin by ID. The first search starts after
   * this member, so that leadership moves around the whole cluster instead of bouncing between two
   * members with hung storage engines. Later searches start after the target of the previous
   * transfer. That voter could fail again, because it cannot campaign while it has an unapplied
   * membership change.
   */
  @Nullable Progress findSuccessor(Leader leader) {
    List<Progress> followers = leader.followers;
    long before = leader.triedLast == 0 ? state.self : leader.triedLast;
    int first = 0;
    while (first < followers.size() && Long.compareUnsigned(followers.get(first).id, before) <= 0) {
      first++;
    }
    Progress best = null;
    for (int i = 0; i < followers.size(); i++) {
      Progress progress = followers.get((first + i) % followers.size());
      if (state.configuration.isVoter(progress.id)
          && (best == null || progress.isBetterSuccessorThan(best))) {
        best = progress;
      }
    }
    return best;
  }
}
