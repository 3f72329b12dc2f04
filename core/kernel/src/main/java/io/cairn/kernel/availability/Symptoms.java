// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.DOUBT;
import static io.cairn.kernel.availability.Ticks.ELECTION;
import static io.cairn.kernel.availability.Ticks.LASTING;
import static io.cairn.kernel.availability.Ticks.PROMPT;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Availability.State;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.OnLane;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how the log gets through this member: over its links, to its disk, and into its state
 * machine. A linearizable read needs the first and the last, so a healthy member only reads, once
 * per election timeout. A slow read starts the other trials.
 */
@OnLane("availability")
final class Symptoms {
  private final ServiceContext context;
  private final PeerCalls calls;
  private final LongSupplier work;
  private final LongSupplier loggedIndex;

  private final Trial read;

  /** A round trip to the leader, or from it to a majority, behind all entries in flight. */
  private final Trial roundTrip = new Trial(this::beginRoundTrip);

  private final Lag disk = new Lag();

  /** Since the state machine has finished a command, while committed ones wait. */
  private final Lag unapplied = new Lag();

  /** Since the state machine has done any work, even on a command that it has not finished. */
  private long idleTicks;

  private long workSeen = -1;
  private long leaderlessTicks;
  private long unrenewableTicks;

  /** For how long every round trip has taken an election timeout or more. */
  private long slowTripTicks;

  Symptoms(ServiceContext context, PeerCalls calls, LongSupplier work, LongSupplier loggedIndex) {
    this.context = context;
    this.calls = calls;
    this.work = work;
    this.loggedIndex = loggedIndex;
    this.read = new Trial(context.barrier()::pass);
  }

  /** Takes the measurements that need no message. */
  void observe(ConsensusStatus status) {
    long applied = context.statePublisher().state().appliedIndex();
    long workDone = applied + work.getAsLong();
    idleTicks = workDone > workSeen ? 0 : idleTicks + 1;
    workSeen = Math.max(workSeen, workDone);
    long nextCommitted = Math.min(applied + 1, status.committedIndex());
    unapplied.follow(applied, nextCommitted);
    disk.follow(loggedIndex.getAsLong(), applied);
    leaderlessTicks = status.leadership().leader() == 0 ? leaderlessTicks + 1 : 0;
  }

  /**
   * Runs the trials.
   *
   * @param peersShowRenewals whether the kernel's connections, which carry no entries, work
   */
  void probe(boolean isUrgent, boolean peersShowRenewals) {
    read.tick(isUrgent || isWaiting());
    roundTrip.tick(isUrgent || doubtsLinks());
    slowTripTicks = roundTrip.lag.ticks() >= ELECTION ? slowTripTicks + 1 : 0;
    unrenewableTicks = roundTrip.lag.waited() == 0 || peersShowRenewals ? 0 : unrenewableTicks + 1;
  }

  /** Whether the member waits for a leader or for its state machine. */
  boolean isWaiting() {
    return leaderlessTicks > 0 || unapplied.waited() > 0;
  }

  /** Such a member is healthy, and its peers have the same command to apply. */
  boolean isInLongCommand() {
    return unapplied.waited() > 0 && idleTicks < Math.min(unapplied.waited(), ELECTION);
  }

  boolean isInDoubt() {
    return doubtsLinks() || read.lag.ticks() > PROMPT || disk.ticks() >= DOUBT;
  }

  boolean servesPromptly() {
    return read.isPrompt() && disk.ticks() <= PROMPT;
  }

  /** Whether the disk and the state machine keep up with the entries that arrive. */
  boolean keepsUp() {
    return Math.max(unapplied.waited(), disk.ticks()) <= PROMPT;
  }

  /** Decides what the member can serve. */
  Availability decide(Availability before, PeerReports peers, boolean mayRedirect) {
    boolean lacksLeader = leaderlessTicks >= LASTING;
    if (!mayRedirect) {
      return new Availability(State.SERVING, lacksLeader, true);
    }
    var findings =
        new Findings(
            read.lag.waited(),
            read.lag.ticks(),
            disk.ticks(),
            idleTicks,
            unrenewableTicks,
            peers.servingTicks(),
            peers.isAlone(),
            before.divertsRequests());
    return new Availability(findings.state(), lacksLeader, findings.renews());
  }

  /** Whether reads wait for their confirmation long enough to try another way. */
  boolean readsSlowly() {
    return read.lag.ticks() > DOUBT;
  }

  /**
   * Says why the log takes an election timeout to get through the leader, if it does. A follower's
   * own state machine says nothing about that. Nor does a late disk, until it stops the state
   * machine: a new term would need that disk, and so end the service from memory.
   *
   * @param mayBeOneEntry whether only the log's messages are slow. One large entry on a long link
   *     does that under any leader, so the delay must be long, or last for two such entries
   */
  @Nullable String findLateness(boolean leads, boolean mayBeOneEntry) {
    if (leads && Math.min(unapplied.waited(), idleTicks) >= ELECTION) {
      return "it has stopped applying changes; check its disk";
    }
    boolean outlastsEntries = roundTrip.lag.ticks() >= LASTING || slowTripTicks >= 2 * LASTING;
    return slowTripTicks > 0 && (outlastsEntries || !mayBeOneEntry)
        ? "its links are slow, or its processors are busy"
        : null;
  }

  private boolean doubtsLinks() {
    return read.lag.waited() >= DOUBT || roundTrip.lag.ticks() > PROMPT;
  }

  /** With a shared log, a read index does not show that a running leader can be reached. */
  private CompletableFuture<?> beginRoundTrip() {
    Consensus consensus = context.consensus();
    Leadership leadership = consensus.status().leadership();
    long leader = leadership.self() ? 0 : leadership.leader();
    if (leader != 0
        && consensus instanceof SharedLogConsensus shared
        && shared.silentNanos(leader) <= Ticks.toNanos(PROMPT, context)) {
      long timeoutNanos = Ticks.toNanos(ELECTION, context);
      return calls.ask(leader, new PeerRequest.Soundness(), timeoutNanos).toCompletableFuture();
    }
    return doubtsLinks() ? consensus.readIndex().toCompletableFuture() : CompletableFuture.allOf();
  }
}
