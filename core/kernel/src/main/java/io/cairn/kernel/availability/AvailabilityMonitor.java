// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.ELECTION;

import io.cairn.kernel.peer.LeaderConfirmation;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.plugin.HealthCheck;
import java.util.List;
import java.util.function.LongSupplier;

/** Measures at each tick, decides whether this member can serve, and publishes the decision. */
@OnLane("availability")
public final class AvailabilityMonitor {
  /** On a member that serves, a request may take this many request timeouts. */
  private static final int TIMEOUTS_WHILE_SERVING = 10;

  /** A revision is recent for at least this long, and for at most twice as long. */
  private static final int RECENT_TICKS = 10 * ELECTION;

  private final ServiceContext context;
  private final MemberStatus member;
  private final Lane lane;
  private final long tickNanos;
  private final Symptoms symptoms;
  private final PeerReports peers;
  private final AvailabilityReport report;
  private final Succession succession;
  private final LeaderConfirmation confirmation;
  private Scheduler.Cancellable timer = () -> {};
  private boolean redirects;

  /** The ticks between two observations. A sole member has little to decide, and rests longer. */
  private int stride = 1;

  private long ticks;
  private long recentRevision = 1;
  private long nextRecentRevision = 1;

  // Exchanged between the lane and the network's threads. A lost update delays a report by a tick.
  private volatile boolean isPrompt;
  private volatile boolean offersToLead;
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
    this.lane = context.scheduler().lane("availability");
    this.tickNanos = Ticks.toNanos(1, context);
    this.symptoms = new Symptoms(context, calls, work, loggedIndex);
    this.peers = new PeerReports(context, calls, lane::execute);
    this.report = new AvailabilityReport(context.log(), context.scheduler());
    this.succession = new Succession(context.consensus(), symptoms, peers, report);
    this.confirmation = new LeaderConfirmation(context, calls, lane);
  }

  /** Begins to bound waiting requests, and to end streams that lack a required leader. */
  @OnLane("any")
  public void start() {
    lane.execute(this::tickLater);
  }

  /**
   * Lets the member send its clients elsewhere. Call this method once it has begun to serve.
   *
   * @return a check that says why it does so
   */
  @OnLane("any")
  public HealthCheck enableRedirects() {
    lane.execute(() -> redirects = true);
    return report;
  }

  /** Stops the ticks. */
  @OnLane("any")
  public void stop() {
    lane.execute(() -> timer.cancel());
  }

  /** Responds to a peer in doubt, and keeps the report fresh while it asks. */
  @OnLane("any")
  public PeerResponse report() {
    isAsked = true;
    Consensus consensus = context.consensus();
    boolean renews = consensus.status().leadership().self() && member.availability().renews();
    return new PeerResponse.Serving(isPrompt, offersToLead, renews, consensus.vouchedTerm());
  }

  private void tickLater() {
    timer = context.scheduler().after(stride * tickNanos, lane, this::tick);
  }

  private void tick() {
    ConsensusStatus status = context.consensus().status();
    Leadership leadership = status.leadership();
    Availability before = member.availability();
    List<Long> voters = status.configuration().voters();
    boolean hasPeers = voters.size() > (voters.contains(member.memberId()) ? 1 : 0);
    symptoms.observe(status);
    boolean probes = hasPeers || isAsked;
    boolean isUrgent = boundRequests(before) || isAsked || before.divertsRequests();
    isAsked = false;
    peers.tick(voters, hasPeers && (symptoms.isInDoubt() || before.divertsRequests()));
    if (probes) {
      symptoms.probe(isUrgent, peers.showRenewals(leadership));
    }
    stride = probes || symptoms.isWaiting() ? 1 : ELECTION / 2;
    tickLater();

    long self = member.memberId();
    boolean isRemoved =
        hasPeers && !voters.contains(self) && !status.configuration().isLearner(self);
    publish(before, symptoms.decide(before, peers, redirects && hasPeers), isRemoved);
    succession.tick(leadership);
    isPrompt = probes && symptoms.servesPromptly();
    offersToLead = succession.offersToLead();
    boolean needsDetour = probes && leadership.self() && symptoms.readsSlowly();
    context.barrier().detour(needsDetour ? confirmation::readIndex : null);
  }

  private void publish(Availability before, Availability next, boolean isRemoved) {
    if (ticks++ % RECENT_TICKS == 0) {
      recentRevision = nextRecentRevision;
      nextRecentRevision = context.statePublisher().state().revision();
    }
    report.update(next, peers.isAlone(), isRemoved);
    if (!next.equals(before)) {
      member.availability(next);
      if (before.isServing() && !next.isServing()) {
        member.moveWatches(recentRevision);
      }
    }
  }

  /** Fails the requests that should wait no longer, and returns whether others are slow. */
  private boolean boundRequests(Availability current) {
    long timeout = Math.ceilDiv(context.options().requestTimeoutMillis() * 1_000_000L, tickNanos);
    // Consensus gets the time to report a timeout first, because it knows more about the outcome.
    long ticksMax = current.isServing() ? TIMEOUTS_WHILE_SERVING * timeout : timeout + ELECTION;
    // The work on a long command does not count, because it brings each response nearer.
    return member.waiting().tick(current, symptoms.isInLongCommand() ? 0 : stride, ticksMax);
  }
}
