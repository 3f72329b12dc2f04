// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.consensusraft.core.Effects.DropReason;
import io.cairn.consensusraft.core.Role.Follower;
import io.cairn.consensusraft.core.Role.Leader;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state machine of one member. Each step takes a list of inputs, updates the state, and
 * returns the effects that the caller must carry out.
 *
 * <p>The object is mutable; {@link #copy} and {@link #fingerprint} let callers treat it as a value.
 * Only the thread that calls {@link #step} may use the object.
 */
@OnLane("raft")
public final class RaftCore {
  /**
   * Up to this many bytes of recent entries stay in memory even after every follower has received
   * them.
   */
  private static final int SPARE_BYTES = 512 << 10;

  private final CoreState state;
  private final Replication replication;
  private final Elections elections;
  private final Following following;

  private RaftCore(CoreState state) {
    this.state = state;
    this.replication = new Replication(state);
    this.elections = new Elections(state, replication);
    this.following = new Following(state);
  }

  /**
   * Starts a member. The member sends nothing until the first call of {@link #step}, which may have
   * an empty list of inputs.
   *
   * @param rng the source of election timeouts
   */
  public static RaftCore start(Recovered recovered, Settings settings, Rng rng) {
    InvariantViolation.check(
        recovered.cut() <= recovered.applied(),
        "the log contains all entries after the applied index");
    Log log = new Log(recovered.applied(), recovered.appliedTerm(), recovered.cut());
    recovered.entries().forEach(log::append);
    log.allPersisted();
    return new RaftCore(new CoreState(recovered, log, settings, rng));
  }

  /**
   * Returns an independent copy of this core. The copy draws its election timeouts from {@code
   * rng}.
   */
  public RaftCore copy(Rng rng) {
    return new RaftCore(state.copy(rng));
  }

  /**
   * Returns a hash of the state. Members that will behave alike have equal hashes; the origins of
   * entries are ignored. Different states collide only by chance.
   */
  public long fingerprint() {
    return state.fingerprint();
  }

  /** Processes all inputs since the last step and returns the resulting effects. */
  public Effects step(List<? extends Input> inputs) {
    state.out = new EffectsBuilder();
    for (Input input : inputs) {
      take(input);
    }
    elections.campaignIfSoleVoter();
    if (state.role instanceof Leader leader) {
      replication.advanceCommit(leader);
    }
    advanceReads();
    if (state.role instanceof Leader leader) {
      replication.sendAll(leader);
    }
    handOutCommitted();
    return state.out.build(state);
  }

  private void take(Input input) {
    switch (input) {
      case Input.Tick _ -> tick();
      case Input.Receive receive -> receive(receive.message());
      case Input.Propose proposals -> replication.propose(proposals);
      case Input.ProposeChange change -> replication.proposeChange(change);
      case Input.Bind binding -> replication.bind(binding.payload());
      case Input.ReadIndex read -> readIndex(read.origin());
      case Input.ReadsExpired expired -> state.reads.expired(expired.origins());
      case Input.Transfer transfer -> replication.transfer(transfer.to());
      case Input.Persisted persisted -> persisted(persisted.token());
      case Input.UnloggedLimit limit -> state.unloggedBytesMax = limit.bytesMax();
      case Input.Applied done -> applied(done.index());
      case Input.ConfigurationApplied change -> configurationApplied(change);
      case Input.SnapshotDone done -> {
        if (state.role instanceof Leader leader) {
          replication.onSnapshotDone(leader, done);
        }
      }
      case Input.Unreachable unreachable -> {
        if (state.role instanceof Leader leader) {
          replication.onUnreachable(leader, unreachable.peer());
        }
      }
      case Input.Gone gone -> elections.onGone(gone.peer());
      case Input.Distrust distrust -> elections.onDistrust(distrust.term());
      case Input.Receiving receiving -> receiving(receiving.peer());
      case Input.Paged paged -> {
        if (paged.to() == state.self) {
          state.readsBack = false;
          state.log.restore(paged.entries());
        } else if (state.role instanceof Leader leader) {
          replication.onPaged(leader, paged);
        }
      }
      case Input.LogCut cut -> {
        InvariantViolation.check(
            cut.index() <= state.applied, "only applied entries are compacted");
        state.log.cutTo(cut.index());
      }
    }
  }

  private void receive(Message message) {
    Message.Header header = message.header();
    if (header.to() != state.self
        || !state.configuration.admits(header.from(), header.incarnation())) {
      return;
    }
    if (header.term() < state.term) {
      rejectOldTerm(message);
      return;
    }
    if (header.term() > state.term) {
      enterNewerTerm(message);
    }
    switch (message) {
      case Message.VoteRequest request -> elections.onVoteRequest(request);
      case Message.VoteResponse response -> elections.onVoteResponse(response);
      case Message.AppendRequest request -> following.onAppend(request);
      case Message.CommitNotice notice -> following.onCommitNotice(notice);
      case Message.Heartbeat heartbeat -> following.onHeartbeat(heartbeat);
      case Message.InstallSnapshot install -> following.onInstallSnapshot(install);
      case Message.AppendAccepted accepted -> {
        if (state.role instanceof Leader leader) {
          replication.onAccepted(leader, accepted);
        }
      }
      case Message.AppendRejected rejected -> {
        if (state.role instanceof Leader leader) {
          replication.onRejected(leader, rejected);
        }
      }
      case Message.HeartbeatResponse response -> {
        if (state.role instanceof Leader leader) {
          replication.onHeartbeatResponse(leader, response);
        }
      }
      case Message.TimeoutNow _ -> elections.onTimeoutNow();
      case Message.ReadIndexRequest request -> readIndexForOther(request);
      case Message.ReadIndexResponse response -> readIndexAnswered(response);
      case Message.StaleTerm _ -> {} // The message's term was handled above.
    }
  }

  /**
   * Handles a message with a newer term. If the message is an append, commit notice, heartbeat or
   * snapshot, its sender is accepted as the leader.
   */
  private void enterNewerTerm(Message message) {
    Message.Header header = message.header();
    switch (message) {
      case Message.VoteRequest _ -> {} // The voting rules decide whether to enter the new term.
      case Message.VoteResponse response -> {
        // A granted pre-vote carries the term in which this member would campaign. No member has
        // entered that term yet.
        if (!(response.pre() && response.granted())) {
          state.becomeFollower(header.term(), 0);
        }
      }
      case Message.AppendRequest _,
          Message.CommitNotice _,
          Message.Heartbeat _,
          Message.InstallSnapshot _ ->
          state.becomeFollower(header.term(), header.from());
      case Message.AppendAccepted _,
          Message.AppendRejected _,
          Message.HeartbeatResponse _,
          Message.TimeoutNow _,
          Message.ReadIndexRequest _,
          Message.ReadIndexResponse _,
          Message.StaleTerm _ ->
          state.becomeFollower(header.term(), 0);
    }
  }

  /**
   * Rejects a message from an older term, and tells a stale leader or candidate the current term. A
   * leader needs to know because this member's term may have grown during a partition. Without the
   * response, this member would be stuck: it ignores the stale leader, and pre-vote keeps it from
   * starting an election. A candidate needs to know because it may be the only member with the
   * newest log. Each campaign raises its term by only one. If the other members' terms grew equally
   * fast, the candidate would never catch up, and no leader would be elected.
   */
  private void rejectOldTerm(Message message) {
    long from = message.header().from();
    switch (message) {
      case Message.AppendRequest _,
          Message.CommitNotice _,
          Message.Heartbeat _,
          Message.InstallSnapshot _ ->
          state.out.sendDurably(new Message.StaleTerm(state.header(from)));
      case Message.VoteRequest request ->
          state.out.sendDurably(new Message.VoteResponse(state.header(from), request.pre(), false));
      case Message.VoteResponse _,
          Message.AppendAccepted _,
          Message.AppendRejected _,
          Message.HeartbeatResponse _,
          Message.TimeoutNow _,
          Message.ReadIndexRequest _,
          Message.ReadIndexResponse _,
          Message.StaleTerm _ -> {}
    }
  }

  /** A link that is busy is not broken, so neither side times out. */
  private void receiving(long peer) {
    if (state.role instanceof Leader leader) {
      replication.onHeard(leader, peer);
    } else if (state.role instanceof Follower && state.leader == peer) {
      state.electionElapsed = 0;
      // A heartbeat response would make the leader repeat the entries that are under way.
      askLeader();
    }
  }

  private void tick() {
    if (state.role instanceof Leader leader) {
      replication.tick(leader);
    } else {
      boolean heartbeatTime = (state.electionElapsed + 1) % state.settings.heartbeatTicks() == 0;
      elections.tick();
      if (heartbeatTime && state.role instanceof Follower && state.reads.isOpen()) {
        askLeader(); // The read-index request or its response may have been lost.
      }
    }
  }

  private void persisted(long token) {
    // Skip the entries up to the log's base. A snapshot has replaced them, so unloggedBytes does
    // not include them.
    long before = Math.max(loggedIndex(), state.log.base());
    state.durability.persisted(token);
    for (long index = before + 1; index <= loggedIndex(); index++) {
      state.unloggedBytes -= state.log.entry(index).weight();
    }
    if (before < state.applied) {
      forgetApplied();
    }
    elections.onPersisted();
    if (state.role instanceof Follower) {
      state.log.store(
          state.handedOut, state.durability.durable(), state.settings.backlogBytesMax());
    }
  }

  private void applied(long index) {
    InvariantViolation.check(
        index <= state.handedOut,
        "only entries that the core has released for applying are applied");
    for (long i = state.applied + 1; i <= index; i++) {
      state.applyingBytes -= state.log.entry(i).weight();
    }
    // Never lower the applied index. Installing a snapshot may have raised the index since the
    // state machine sent this report.
    state.applied = Math.max(state.applied, index);
    forgetApplied();
    following.onApplied();
  }

  /**
   * Evicts applied, durable entries from memory. A limited amount is kept for lagging followers.
   */
  private void forgetApplied() {
    boolean isSole = state.configuration.isSoleMember(state.self);
    int window = isSole ? 0 : state.settings.windowBytesMax();
    long done = Math.min(state.applied, state.durability.durable());
    state.log.trim(done, window);
    // Drop the entries that all followers hold, but keep a few for use by the next leader.
    state.log.trim(Math.min(done, replication.heldByAll()), Math.min(SPARE_BYTES, window));
  }

  private void configurationApplied(Input.ConfigurationApplied change) {
    if (change.index() <= state.applied) {
      return; // A snapshot with a newer membership was installed meanwhile.
    }
    applied(change.index());
    InvariantViolation.check(
        state.configuration.votersChanged(change.configuration()) <= 1,
        "a configuration change adds or removes at most one voter");
    state.configuration = change.configuration();
    if (state.role instanceof Leader leader) {
      replication.followConfiguration(leader, true);
    }
  }

  private void handOutCommitted() {
    boolean keepsWindow = !state.configuration.isSoleMember(state.self);
    while (isNextReady()
        && state.applyingBytes <= state.settings.applyBytesMax()
        && isInMemory(state.handedOut + 1)
        && mayHandOut(state.log.entry(state.handedOut + 1))) {
      state.handedOut++;
      Entry entry = state.log.entry(state.handedOut);
      state.applyingBytes += entry.weight();
      if (state.handedOut > state.durability.durable()) {
        state.unloggedBytes += entry.weight();
      }
      if (state.role instanceof Leader leader && entry.term() == state.term) {
        leader.pendingBytes -= entry.weight();
      }
      state.out.apply(entry);
      if (keepsWindow && entry.origin() != null) {
        // The state machine has taken over the local proposal. Drop the log's reference, so that
        // the proposal can be garbage collected. A Forwarded origin is kept, because followers need
        // it.
        state.log.replace(entry.withoutOrigin());
      }
    }
  }

  /**
   * Whether the next entry is committed and ready to be applied. A committed command need not be
   * durable on this member: a quorum has stored the command, so this member can fetch it again
   * after a crash. A membership change must be durable locally first. Entries that follow a
   * snapshot wait until the log has recorded that snapshot.
   */
  private boolean isNextReady() {
    long next = state.handedOut + 1;
    long durable = state.durability.durable();
    return next <= state.commit
        && (next <= durable
            || (state.unloggedBytes < state.unloggedBytesMax
                && durable >= state.log.base()
                && state.log.kind(next) == EntryKind.COMMAND));
  }

  /**
   * Whether the entry's content is in memory. If it is not, this method requests that the entry and
   * some later entries be read from the log.
   */
  private boolean isInMemory(long index) {
    if (!state.log.isStored(index)) {
      return true;
    }
    if (!state.readsBack) {
      state.readsBack = true;
      state.out.page(state.self, index, state.settings.appendBytesMax());
    }
    return false;
  }

  /**
   * Whether the entry may be passed to the state machine. A membership change must wait until the
   * log has durably recorded that it is committed. For example, suppose that a cluster shrinks from
   * two members to one. Without this wait, the remaining member could restart with the old
   * configuration, and would then need the removed member's vote.
   */
  private boolean mayHandOut(Entry entry) {
    if (entry.kind() != EntryKind.CONFIGURATION
        || state.durability.isCommitRecorded(entry.index())) {
      return true;
    }
    if (!state.durability.isCommitBeingRecorded(entry.index())) {
      state.out.hardStateChanged();
    }
    return false;
  }

  private void readIndex(Object origin) {
    if (state.reads.size() >= state.settings.readsMax()) {
      state.out.drop(origin, DropReason.OVERLOADED);
    } else {
      state.reads.add(origin);
    }
  }

  private void readIndexForOther(Message.ReadIndexRequest request) {
    long from = request.header().from();
    if (!(state.role instanceof Leader leader) || state.configuration.find(from) == null) {
      return;
    }
    replication.onHeard(leader, from);
    leader.awaitedBy(from, state.commit);
    // Skip the round of heartbeats if this leader and the follower form a quorum. The request
    // itself proves that the follower was still in this term after its reads began. So no newer
    // leader can have been elected before those reads.
    if (state.configuration.isQuorum(state.self, from) && state.termStarted()) {
      state.out.send(
          new Message.ReadIndexResponse(state.header(from), request.request(), state.commit));
    } else {
      state.reads.addRemote(from, request.request());
    }
  }

  private void readIndexAnswered(Message.ReadIndexResponse response) {
    if (state.role instanceof Follower
        && state.reads.isOpen()
        && response.request() == state.reads.round()) {
      state.reads.finish(state, response.index());
    }
  }

  /**
   * Finishes the current read-index round if it is confirmed, and starts another round if reads are
   * waiting.
   */
  private void advanceReads() {
    if (state.role instanceof Leader leader) {
      if (state.reads.isOpen() && replication.roundConfirmed(leader)) {
        state.reads.finish(state);
      }
      // A leader knows the commit index only after committing an entry of its own term
      // (dissertation 6.4).
      if (!state.reads.isOpen() && state.reads.hasWaiting() && state.termStarted()) {
        state.reads.begin(state.commit);
        if (replication.roundConfirmed(leader)) {
          state.reads.finish(state);
        } else {
          replication.sendHeartbeats(leader);
        }
      }
    } else if (state.role instanceof Follower
        && state.leader != 0
        && !state.reads.isOpen()
        && state.reads.hasWaiting()) {
      state.reads.begin(0);
      askLeader();
    }
  }

  private void askLeader() {
    state.out.send(new Message.ReadIndexRequest(state.header(state.leader), state.reads.round()));
  }

  /** This member's id. */
  public long self() {
    return state.self;
  }

  /** The role of this member. */
  public Effects.RoleView role() {
    return state.view();
  }

  /** Why the last known leader was given up. */
  public LeaderLoss leaderLoss() {
    return state.leaderLoss;
  }

  /** The candidate that this member voted for in the current term, or 0. */
  public long vote() {
    return state.vote;
  }

  /**
   * The number of ticks since this member last heard from a leader. The value does not apply while
   * this member is the leader.
   */
  public int ticksOfSilence() {
    return state.electionElapsed;
  }

  /** The index of the last entry that was reported as applied. */
  public long applied() {
    return state.applied;
  }

  /** The index of the last entry that was passed to the state machine. */
  public long handedOut() {
    return state.handedOut;
  }

  /**
   * Returns the origin of the entry at {@code index}. An origin is a local proposal or a {@link
   * Forwarded}. The result is null if the origin is unknown, if there is no such entry, or if the
   * entry has been passed to the state machine.
   */
  public @Nullable Object originAt(long index) {
    return index > state.handedOut && index <= state.log.last()
        ? state.log.entry(index).origin()
        : null;
  }

  /** The index of the last entry in the log. */
  public long lastIndex() {
    return state.log.last();
  }

  /** The index of the last entry that is durable on this member. */
  public long durableIndex() {
    return state.durability.durable();
  }

  /** Whether the current term is durable. Until then, this member applies none of its entries. */
  public boolean isTermDurable() {
    return state.durability.term() == state.term;
  }

  /**
   * The index up to which entries are durable on this member and have also been passed to the state
   * machine. The state machine must not persist the effects of later entries (O3).
   */
  public long loggedIndex() {
    return Math.min(state.handedOut, state.durability.durable());
  }

  /**
   * Whether committed entries are being held back until the state machine has applied earlier
   * entries.
   */
  public boolean awaitsApplied() {
    return isNextReady();
  }

  /** Whether a read-index round is in flight; later reads join the next round. */
  public boolean awaitsReadIndex() {
    return state.reads.isOpen();
  }

  /** The cluster membership as of the last applied entry. */
  public Configuration configuration() {
    return state.configuration;
  }

  /** The voter that is best suited to become the next leader; 0 if there is none. */
  public long successor() {
    Progress best = state.role instanceof Leader leader ? replication.findSuccessor(leader) : null;
    return best == null ? 0 : best.id;
  }

  /**
   * Returns the entries in memory, for tests and diagnostics. Some entries may lack their payload.
   */
  public List<Entry> window() {
    return state.log.all();
  }

  /**
   * The index that another member has acknowledged, 0 if unknown or if this member does not lead.
   */
  public long matchOf(long member) {
    Progress progress = state.role instanceof Leader leader ? leader.find(member) : null;
    return progress == null ? 0 : progress.match;
  }
}
