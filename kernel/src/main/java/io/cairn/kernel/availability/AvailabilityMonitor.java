// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Symptoms.DOUBT;
import static io.cairn.kernel.availability.Symptoms.ELECTION;
import static io.cairn.kernel.availability.Symptoms.LASTING;
import static io.cairn.kernel.availability.Symptoms.PROMPT;

import io.cairn.kernel.peer.LeaderConfirmation;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.State;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.LazyLane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the {@link Symptoms} at each tick, and publishes the decision.
 *
 * <p>The main symptom is the duration of a linearizable read. It needs a leader, a majority or the
 * shared log, and a state machine that keeps up. So it reveals each cause under any consensus
 * engine. A healthy member reads once per election timeout, and a member in doubt at each tick.
 */
@OnLane("availability")
public final class AvailabilityMonitor {
  /** On a member that serves, a request may take this many request timeouts. */
  private static final int TIMEOUTS_WHILE_SERVING = 10;

  /** A revision is recent for at least this long, and for at most twice as long. */
  private static final int RECENT_TICKS = 10 * ELECTION;

  private final ServiceContext context;
  private final MemberStatus member;
  private final PeerCalls calls;
  private final LongSupplier work;
  private final LongSupplier loggedIndex;
  private final Lane lane;
  private final LazyLane logLane;
  private final long tickNanos;
  private final Trial read;
  private final Trial ping = new Trial(this::pingLeader);
  private final RenewalDelay renewalDelay = new RenewalDelay();
  private final PeerReports reports;
  private final Succession succession;
  private final LeaderConfirmation confirmation;
  private Scheduler.@Nullable Cancellable timer;
  private boolean redirects;

  /** The ticks between two observations. A sole member has little to decide, and rests longer. */
  private int stride = 1;

  private final Standstill idle = new Standstill();
  private final Standstill unapplied = new Standstill();
  private final Standstill unlogged = new Standstill();
  private long leaderless;

  private long ticks;
  private long recentRevision = 1;
  private long nextRecentRevision = 1;

  // Exchanged between the lane and the network's threads. A lost update delays a report by a tick.
  private volatile boolean isPrompt;
  private volatile boolean isWellConnected;
  private volatile boolean isAsked;

  /**
   * Creates a monitor.
   *
   * @param work grows while the state machine works on a command
   * @param loggedIndex the last entry that is durable in this member's log
   */
  public AvailabilityMonitor(
      ServiceContext context, PeerCalls calls, LongSupplier work, LongSupplier loggedIndex) {
    this.context = context;
    this.member = context.memberStatus();
    this.calls = calls;
    this.read = new Trial(context.barrier()::pass);
    this.work = work;
    this.loggedIndex = loggedIndex;
    this.lane = context.scheduler().lane("availability");
    this.logLane = new LazyLane(context.scheduler(), "availability-log");
    this.tickNanos = context.options().electionMillis() * 1_000_000L / ELECTION;
    this.reports = new PeerReports(calls, member.memberId(), 2 * LASTING * tickNanos);
    this.confirmation = new LeaderConfirmation(context, calls, lane);
    this.succession = new Succession(context, reports, logLane::execute);
  }

  /** Begins to bound waiting requests, and to end streams that lack a required leader. */
  @OnLane("any")
  public void start() {
    lane.execute(this::tickLater);
  }

  /** Lets the member send its clients elsewhere. Call this method once it has begun to serve. */
  @OnLane("any")
  public void enableRedirects() {
    lane.execute(() -> redirects = true);
  }

  /** Stops the ticks. */
  @OnLane("any")
  public void stop() {
    lane.execute(() -> {
      if (timer != null) {
        timer.cancel();
      }
    });
  }

  /** Responds to a peer in doubt, and keeps the report fresh while it asks. */
  @OnLane("any")
  public PeerResponse report() {
    isAsked = true;
    boolean renews =
        context.consensus().status().leadership().self() && member.availability().renews();
    return new PeerResponse.Serving(
        isPrompt, isWellConnected, renews, context.consensus().vouchedTerm());
  }

  private void tickLater() {
    timer = context.scheduler().after(stride * tickNanos, lane, this::tick);
  }

  private void tick() {
    Availability before = member.availability();
    ConsensusStatus status = context.consensus().status();
    observeProgress(status);
    Availability next = examine(before, status, boundRequests(before));
    tickLater();
    if (!next.equals(before)) {
      member.availability(next);
      if (before.isServing() && !next.isServing()) {
        member.moveWatches(recentRevision);
      }
      // The log may be on the disk that hangs.
      logLane.execute(() -> AvailabilityReport.log(context.log(), before, next));
    }
    context
        .barrier()
        .detour(status.leadership().self() && read.lag() > DOUBT ? confirmation::readIndex : null);
    succession.tick(status.leadership(), stuckTicks());
  }

  private void observeProgress(ConsensusStatus status) {
    State state = context.statePublisher().state();
    long applied = state.appliedIndex();
    long logged = loggedIndex.getAsLong();
    idle.tick(applied + work.getAsLong(), true);
    unapplied.tick(applied, applied < status.committedIndex());
    unlogged.tick(logged, logged < applied);
    leaderless = status.leadership().leader() == 0 ? leaderless + 1 : 0;
    if (ticks++ % RECENT_TICKS == 0) {
      recentRevision = nextRecentRevision;
      nextRecentRevision = state.revision();
    }
  }

  /** For how long committed entries have waited, and no work has been done. */
  private long stuckTicks() {
    return Math.min(unapplied.ticks(), idle.ticks());
  }

  /** Fails the requests that should wait no longer, and returns whether others are slow. */
  private boolean boundRequests(Availability current) {
    long timeout = Math.ceilDiv(context.options().requestTimeoutMillis() * 1_000_000L, tickNanos);
    // The work on a long command does not count, because it brings each response nearer.
    boolean isWorking =
        unapplied.ticks() > 0 && idle.ticks() < Math.min(unapplied.ticks(), ELECTION);
    // Consensus gets the time to report a timeout first, because it knows more about the outcome.
    return member
        .waiting()
        .tick(
            current,
            isWorking ? 0 : stride,
            current.isServing() ? TIMEOUTS_WHILE_SERVING * timeout : timeout + ELECTION);
  }

  private Availability examine(Availability current, ConsensusStatus status, boolean isSlow) {
    List<Long> voters = status.configuration().voters();
    boolean mayLeave = redirects && voters.size() > (voters.contains(member.memberId()) ? 1 : 0);
    boolean wasAsked = isAsked;
    isAsked = false;
    boolean reads = mayLeave || wasAsked;
    boolean isWaiting = leaderless > 0 || unapplied.ticks() > 0;
    if (reads) {
      read.tick(wasAsked || isSlow || isWaiting || current.divertsRequests());
    }
    isPrompt = reads && read.isPrompt() && unlogged.ticks() <= PROMPT;
    stride = reads || isWaiting ? 1 : ELECTION / 2;
    boolean doubts =
        current.divertsRequests()
            || read.waited() >= DOUBT
            || Math.max(read.lag(), unlogged.ticks()) > PROMPT;
    Symptoms.Peers peers = reports.tick(voters, (mayLeave && doubts) || stuckTicks() >= ELECTION);
    isWellConnected =
        reports.isWellConnected() && Math.max(stuckTicks(), unlogged.ticks()) <= PROMPT;
    if (!mayLeave) {
      return new Symptoms(0, 0, 0, 0, 0, leaderless, peers).decide(Availability.FULL);
    }
    ping.tick(isSlow || read.waited() >= DOUBT);
    return new Symptoms(
            read.waited(),
            read.lag(),
            idle.ticks(),
            unlogged.ticks(),
            renewalDelay.tick(ping.waited() == 0 || reports.showRenewals(status.leadership())),
            leaderless,
            peers)
        .decide(current)
        .withReportedLeader(
            leaderless > 0 ? reports.findReporting(PeerResponse.Serving::renews) : 0);
  }

  /** With a shared log, a read does not show that a running leader can be reached. */
  private boolean needsPing() {
    Leadership leadership = context.consensus().status().leadership();
    return !context.consensus().needsMajority()
        && leadership.leader() != 0
        && !leadership.self()
        && context.consensus().silentNanos(leadership.leader()) <= PROMPT * tickNanos;
  }

  /** Takes the way of a renewal, which needs the leader but not this member's state machine. */
  private CompletableFuture<?> pingLeader() {
    if (needsPing()) {
      return calls
          .ask(
              context.consensus().status().leadership().leader(),
              new PeerRequest.Soundness(),
              ELECTION * tickNanos)
          .toCompletableFuture();
    }
    return read.waited() >= DOUBT
        ? context.consensus().readIndex().toCompletableFuture()
        : CompletableFuture.allOf();
  }
}
