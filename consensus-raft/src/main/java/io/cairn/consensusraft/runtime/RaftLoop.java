// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.Dropped;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.identity.Abstention;
import io.cairn.consensusraft.identity.ForkGuard;
import io.cairn.consensusraft.identity.IncarnationGuard;
import io.cairn.consensusraft.identity.PeerInquiry;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.PeerMessageReceiver;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.log.CommittedRun;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.log.LogPipeline;
import io.cairn.consensusraft.log.LogSealer;
import io.cairn.consensusraft.log.LogSyncs;
import io.cairn.consensusraft.log.LogWork;
import io.cairn.consensusraft.log.PendingInstall;
import io.cairn.consensusraft.proposals.ForwardedProposals;
import io.cairn.consensusraft.proposals.ProposalBatcher;
import io.cairn.consensusraft.proposals.ProposalTracker;
import io.cairn.consensusraft.snapshot.SnapshotTransfers;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes queued events to the core and carries out its effects.
 *
 * <p>In a single-member cluster, a put takes this path: the inbox is drained; the core appends; the
 * log is written and synced; the core commits; the state machine applies, publishes and responds.
 * All of that happens in one {@link #drain} on one thread, while new arrivals form the next batch.
 * If there are other members, the messages to them are sent first. The log and the state machine
 * then work on separate lanes while the raft lane continues.
 *
 * <p>The obligations to the core (O1-O3, O6) are met by {@code DurableOutbox}, {@code LogPipeline}
 * and {@code EarlyApply}. {@code LogPipeline} receives its work in the order of the effects.
 */
@OnLane("raft")
final class RaftLoop {
  private final RaftCore core;
  private final StateMachine machine;
  private final CommittedRun.Membership membership;
  private final LogWork log;
  private final LogPipeline logPipeline;
  private final Inbox inbox;
  private final Peers peers;
  private final DurableOutbox durableOutbox;
  private final PeerMessageHandler peerMessageHandler;
  private final ProposalTracker ownProposals;
  private final ForwardedProposals forwardedProposals;
  private final StatusPublisher statusPublisher;
  private final LeadershipTransfer leadershipTransfer;
  private final LogCompactor compactor;
  private final LogSealer logSealer;
  private final LogSyncs syncs;
  private final SnapshotTransfers snapshots;
  private final PendingInstall pendingInstall;
  private final IncarnationGuard incarnationGuard;
  private final ForkGuard forkGuard;
  private final PeerInquiry inquiry;
  private final ElectionTickAdvance electionTickAdvance;
  private final TimeSource time;
  private final EventLog events;
  private final Limits limits;
  private final @Nullable CoreObserver observer;

  private final EarlyApply earlyApply;
  private final ReadWaiters reads = new ReadWaiters();
  private final List<Input> inputs = new ArrayList<>();
  private final ProposalBatcher proposalBatcher = new ProposalBatcher();
  private @Nullable Object[] emptied = Inbox.spare();
  private @Nullable CompletableFuture<Void> stopping;

  /** The ID of the leader that was last reported to the state machine, or 0. */
  private long notifiedLeader;

  /**
   * Set when the member is stopping and any leadership transfer has finished. Pending work is then
   * completed, and no new work begins.
   */
  private boolean closing;

  private boolean stopped;

  RaftLoop(
      RaftCore core,
      StateMachine machine,
      Log log,
      Inbox inbox,
      Network network,
      Surroundings surroundings,
      Limits limits) {
    this.core = core;
    this.machine = machine;
    this.membership = log.membership();
    this.log = log.work();
    this.logPipeline = log.pipeline();
    this.inbox = inbox;
    this.peers = network.peers();
    this.time = surroundings.time();
    this.events = surroundings.events();
    this.observer = surroundings.observer();
    this.forkGuard = network.forkGuard();
    this.durableOutbox = new DurableOutbox(peers, forkGuard, observer);
    this.limits = limits;
    this.earlyApply = new EarlyApply(core, machine);
    this.statusPublisher = new StatusPublisher(core);
    this.leadershipTransfer = new LeadershipTransfer(core, limits.electionNanos());
    this.ownProposals =
        new ProposalTracker(core, inbox, peers, time, limits.boot(), limits.requestTimeoutNanos());
    this.forwardedProposals =
        new ForwardedProposals(core, peers, limits.payloadBytesMax(), core.role().term());
    this.compactor = new LogCompactor(core, machine, log.work(), logPipeline, limits.kept());
    this.logSealer = new LogSealer(log.work(), logPipeline, time);
    this.syncs = new LogSyncs(log.work(), logPipeline, time);
    this.snapshots = network.snapshots();
    this.pendingInstall = new PendingInstall(core, snapshots, logPipeline, membership);
    this.incarnationGuard = network.incarnationGuard();
    this.inquiry = network.inquiry();
    this.electionTickAdvance = network.electionTickAdvance();
    this.peerMessageHandler =
        new PeerMessageHandler(network, pendingInstall, ownProposals, forwardedProposals);
  }

  /** The log's files, the lanes that work on the log, and the committed configuration. */
  record Log(LogWork work, LogPipeline pipeline, CommittedRun.Membership membership) {}

  /** The clock, the event log and, in simulations, an observer of the Raft core. */
  record Surroundings(TimeSource time, EventLog events, @Nullable CoreObserver observer) {}

  /** The components that exchange messages and snapshots with other members. */
  record Network(
      Peers peers,
      PeerMessageReceiver peerMessageReceiver,
      SnapshotTransfers snapshots,
      IncarnationGuard incarnationGuard,
      ForkGuard forkGuard,
      PeerInquiry inquiry,
      Abstention abstention,
      ElectionTickAdvance electionTickAdvance) {}

  /**
   * The limits and timeouts of the Raft loop.
   *
   * @param boot the restart count of this member
   * @param payloadBytesMax the largest proposal that fits into the log
   * @param requestTimeoutNanos how long proposals and reads wait
   * @param electionNanos how long a transfer of leadership may take
   * @param kept how much of the log is retained so that other members can catch up
   */
  record Limits(
      long boot,
      int payloadBytesMax,
      long requestTimeoutNanos,
      long electionNanos,
      LogCompactor.Kept kept) {}

  /**
   * Runs the first step of the Raft core. In a single-member cluster, the member elects itself and
   * applies its whole log before this call returns.
   */
  void begin() {
    run(List.of());
  }

  /** Processes all queued events. Proposals may be held back to form a larger batch. */
  void drain() {
    drain(false);
  }

  private void drain(boolean isTick) {
    @Nullable Object[] taken = inbox.take(emptied);
    int count = 0;
    while (count < taken.length && taken[count] != null) {
      count++;
    }
    for (int i = 0; i < count; i++) {
      route(taken[i]);
      taken[i] = null;
    }
    emptied = taken;
    boolean isDue = isTick ? !proposalBatcher.isEmpty() : proposalBatcher.isDue();
    if (isDue) {
      inputs.add(proposalBatcher.take());
    }
    earlyApply.addConsent(inputs);
    run(inputs);
    inputs.clear();
    if (isDue) {
      proposalBatcher.taken(core.lastIndex());
    } else if (proposalBatcher.isDue()) {
      // An earlier batch has been committed, so the pending batch can proceed.
      run(List.of(proposalBatcher.take()));
      proposalBatcher.taken(core.lastIndex());
    }
    stopIfDone();
    updateWakeUpPolicy();
  }

  /**
   * Decides which events need not wake the lane. Results from the state machine can wait unless
   * more committed entries are ready to be applied. Proposals can wait while a batch is forming.
   * Reads can wait while a read-index round is in flight. While the member is stopping, every event
   * wakes the lane.
   */
  private void updateWakeUpPolicy() {
    boolean mayDefer = stopping == null;
    inbox.drained(
        new Inbox.WakeUpPolicy(
            mayDefer && !core.awaitsApplied(),
            mayDefer && proposalBatcher.isOn(),
            mayDefer && core.awaitsReadIndex()));
  }

  /** Called when a heartbeat interval has passed. */
  void tick() {
    // Some events are queued without waking the lane. Process them at every tick.
    drain(true);
    if (stopped) {
      return;
    }
    long now = time.nanos();
    List<ReadWaiters.Group> expired = reads.expire(now);
    ownProposals.expire(now);
    leadershipTransfer.expire(now);
    ownProposals.retry();
    if (!closing) {
      List<Input> ticked = new ArrayList<>(1);
      if (!expired.isEmpty()) {
        ticked.add(new Input.ReadsExpired(expired));
      }
      ticked.add(new Input.Tick());
      inquiry.tick();
      if (inquiry.isOver()) {
        electionTickAdvance.tick(ticked);
      } else {
        electionTickAdvance.postpone();
      }
      incarnationGuard.tick(ticked);
      if (!incarnationGuard.isRefused()) {
        inquiry.release(ticked);
      }
      run(ticked);
    }
    logSealer.tick(core.role().commit());
    compactor.tick();
    statusPublisher.updateAcknowledged();
    runOutcomes();
    stopIfDone();
    updateWakeUpPolicy();
  }

  boolean isStopped() {
    return stopped;
  }

  /** Reports the loop's counters. */
  @OnLane("any")
  void collect(MetricSink sink) {
    reads.collect(sink);
  }

  /** Returns the status publisher. Any thread may call its accessors. */
  @OnLane("any")
  StatusPublisher statusPublisher() {
    return statusPublisher;
  }

  private void route(@Nullable Object item) {
    switch (item) {
      case Proposal proposal -> {
        if (proposal.payload().length() > limits.payloadBytesMax()) {
          ProposalTracker.drop(inbox, proposal, DropReason.OVERLOADED);
        } else if (proposal.isHeld()) {
          ownProposals.hold(proposal);
        } else {
          proposalBatcher.add(proposal);
        }
      }
      case Input input -> inputs.add(input);
      case RaftRequests request -> dispatch(request);
      case null, default -> throw new IllegalStateException("unknown item " + item);
    }
  }

  private void dispatch(RaftRequests request) {
    switch (request) {
      case RaftRequests.OfMembers said -> peerMessageHandler.take(said, inputs);
      case RaftRequests.Change change -> {
        Input.ProposeChange input = change.toInput(core.self());
        if (input.payload().length() > limits.payloadBytesMax()) {
          ProposalTracker.drop(inbox, change, DropReason.OVERLOADED);
        } else {
          inputs.add(input);
        }
      }
      case RaftRequests.Read read -> {
        // All reads that are dequeued together share one read-index request to the core.
        ReadWaiters.Group group = reads.openAt(time.nanos(), limits.requestTimeoutNanos());
        if (group.isEmpty()) {
          inputs.add(new Input.ReadIndex(group));
        }
        group.add(read.future());
      }
      case RaftRequests.Transfer asked -> {
        if (leadershipTransfer.begin(asked, time.nanos())) {
          inputs.add(new Input.Transfer(asked.to()));
        }
      }
      case RaftRequests.Stop stop -> {
        stopping = stop.future();
        long successor = leadershipTransfer.transferBeforeStop(time.nanos());
        if (successor != 0) {
          inputs.add(new Input.Transfer(successor));
        }
      }
      case RaftRequests.SnapshotWanted(long member) -> {
        if (!closing && core.role().ready() && core.configuration().find(member) != null) {
          compactor.pin(member);
          snapshots.send(member, core.role().term());
        }
      }
      case RaftRequests.WorkDone _ -> logPipeline.done();
      case RaftRequests.Outcome outcome -> {
        logPipeline.done();
        if (syncs.isNews(outcome.input())) {
          inputs.add(outcome.input());
        }
      }
      case RaftRequests.Synced synced -> {
        Input persisted = syncs.completed(synced);
        if (persisted != null) {
          inputs.add(persisted);
        }
      }
    }
  }

  /**
   * Passes the given inputs to the Raft core in one step. A step may produce new inputs, so this
   * method runs further steps until no inputs are left.
   */
  private void run(List<Input> first) {
    if (stopped) {
      return;
    }
    reads.close();
    step(first);
    runOutcomes();
  }

  private void runOutcomes() {
    while (!stopped) {
      List<Input> outcomes = logPipeline.takeOutcomes();
      outcomes.removeIf(outcome -> !syncs.isNews(outcome));
      if (outcomes.isEmpty() && core.role().kind() == RoleKind.LEADER) {
        outcomes = ownProposals.unpark();
      }
      if (outcomes.isEmpty()) {
        return;
      }
      step(outcomes);
    }
  }

  private void step(List<Input> list) {
    for (Input input : list) {
      if (input instanceof Input.Persisted persisted) {
        durableOutbox.durable(persisted.token());
        pendingInstall.durable(persisted.token());
      } else if (input instanceof Input.SnapshotDone done) {
        compactor.sent(done.to(), done.index());
      }
    }
    Effects effects = core.step(list);
    if (observer != null) {
      observer.stepped(core, effects);
    }
    Effects.Persist persist = effects.persist();
    if (persist != null) {
      forkGuard.logged(persist);
    }
    long begunAnewAt = pendingInstall.decided(effects);
    if (begunAnewAt != 0) {
      ownProposals.overtakenBy(begunAnewAt);
    }
    for (Entry entry : effects.apply()) {
      machine.committed(
          entry.index(), entry.kind() == EntryKind.COMMAND ? entry.payload() : Bytes.EMPTY);
    }
    // Publish the status before sending messages. A member that receives the messages may
    // acknowledge a write to its client at once. A later read on this member must see that write,
    // and tryReadIndex takes the read index from the published status.
    notifyStateMachine(statusPublisher.update(effects.role()));
    proposalBatcher.stepped(effects.role(), syncs.overlaps());
    logPipeline.soleMember(core.configuration().members().size() <= 1 && !syncs.overlaps());
    durableOutbox.send(effects.send());
    if (!effects.dropped().isEmpty()) {
      handleDropped(effects.dropped());
    }
    ownProposals.dispatch();
    peers.flush();
    if (persist != null) {
      logSealer.persisting();
      syncs.persist(persist);
      // If another lane writes the log, the proposals must wait for that lane, so start their
      // timeout. If this lane writes the log, no timeout is needed: the proposals are applied
      // before the next events are processed.
      if (!logPipeline.isInline()) {
        ownProposals.watch(persist.entries());
      }
    }
    earlyApply.stepped();
    if (!effects.apply().isEmpty()) {
      for (CommittedRun run : CommittedRun.split(effects.apply(), ownProposals)) {
        logPipeline.onApply(() -> run.apply(machine, membership, inbox));
      }
      // These entries may have proved that some proposals are lost.
      ownProposals.dispatch();
      peers.flush();
    }
    for (Effects.ReadReady read : effects.reads()) {
      ReadWaiters.Group group = (ReadWaiters.Group) read.origin();
      reads.complete(group, read.index());
    }
    if (!closing) { // A stopping member does not read entries from disk until it has restarted.
      for (Effects.Page page : effects.pages()) {
        logPipeline.onLog(() -> log.page(page));
      }
    }
    for (long member : effects.snapshots()) {
      compactor.pin(member);
      snapshots.send(member, effects.role().term());
    }
  }

  private void notifyStateMachine(@Nullable Leadership leadership) {
    if (leadership == null) {
      return;
    }
    if (notifiedLeader != 0) {
      events.info(
          "lost leader",
          field("former-leader", Long.toHexString(notifiedLeader)),
          field("cause", core.leaderLoss().text()));
    }
    events.info(
        "raft state changed",
        field("term", leadership.term()),
        field("leader", Long.toHexString(leadership.leader())),
        field("self", leadership.self()));
    ownProposals.retry();
    if (!leadership.self()) {
      snapshots.stopSending();
    }
    // Skip the notification if the term has changed but there is still no leader.
    if (leadership.leader() != 0 || notifiedLeader != 0) {
      notifiedLeader = leadership.leader();
      logPipeline.onApply(() -> {
        machine.leadership(leadership);
        return null;
      });
    }
    leadershipTransfer.leaderIs(leadership.leader());
  }

  private void handleDropped(List<Dropped> dropped) {
    List<Dropped> lost = new ArrayList<>(0);
    for (Dropped drop : dropped) {
      if (drop.origin() instanceof ReadWaiters.Group group) {
        reads.fail(
            group,
            drop.reason() == Effects.DropReason.LEADER_CHANGED
                ? ConsensusException.Kind.LEADER_CHANGED
                : ConsensusException.Kind.TIMED_OUT,
            "cannot obtain a read index: " + drop.reason());
      } else if (drop.index() != 0) {
        lost.add(drop);
      } else if (drop.origin() instanceof Forwarded forwarded) {
        forwardedProposals.refuse(forwarded, drop.reason());
      } else {
        ownProposals.notAppended(drop);
      }
    }
    if (!lost.isEmpty()) {
      ownProposals.entriesLost(lost);
    }
  }

  private void stopIfDone() {
    CompletableFuture<Void> future = stopping;
    if (future == null || stopped || leadershipTransfer.holdsStop(time.nanos())) {
      return;
    }
    closing = true;
    peerMessageHandler.close();
    if (!logPipeline.isIdle()) {
      return; // The outcomes of pending work will wake the lane, which then checks again.
    }
    proposalBatcher.stop(inbox);
    ownProposals.stop();
    reads.failAll(ConsensusException.Kind.STOPPED, "the member is stopping");
    leadershipTransfer.giveUp();
    statusPublisher.close();
    peers.flush();
    stopped = true;
    long commit = core.role().commit();
    snapshots.close(() ->
        logPipeline.finish(() -> {
          log.seal(commit);
          log.close();
          future.complete(null);
        }));
  }
}
