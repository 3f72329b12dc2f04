// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Symptoms.ELECTION;
import static io.cairn.kernel.availability.Symptoms.LASTING;

import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.concurrent.Executor;

/** Passes leadership to a member that is better off. */
@OnLane("availability")
final class Succession {
  /** How long the leader's links must be slow. A cut of this length causes an election anyway. */
  private static final int SLOW_TICKS = 2 * ELECTION;

  /** The pause after an attempt, because writes wait during each. */
  private static final int RETRY_TICKS = 5 * ELECTION;

  /** The pause for a member that leads again. The load may congest whichever member leads. */
  private static final int REST_TICKS = 60 * ELECTION;

  private final ServiceContext context;
  private final PeerReports reports;
  private final Executor logLane;

  private long sinceAttempt = REST_TICKS;
  private long attemptTerm;
  private long heldUp;

  Succession(ServiceContext context, PeerReports reports, Executor logLane) {
    this.context = context;
    this.reports = reports;
    this.logLane = logLane;
  }

  void tick(Leadership leadership, long stuckTicks) {
    sinceAttempt++;
    List<Long> waiting = reports.listHeldUpBy(leadership.leader());
    heldUp = waiting.isEmpty() ? 0 : heldUp + 1;
    if (!leadership.self()) {
      if (heldUp >= SLOW_TICKS && sinceAttempt >= REST_TICKS) {
        replaceCongested(leadership, waiting.getFirst());
      }
    } else if (stuckTicks > 0 && stuckTicks % LASTING == 0) {
      leaveStuck();
    } else if (reports.slowTicks() >= SLOW_TICKS
        && sinceAttempt >= (leadership.term() == attemptTerm ? RETRY_TICKS : REST_TICKS)) {
      leaveCongested(leadership.term());
    }
  }

  /** A leader that applies nothing can neither renew new leases nor expire old ones. */
  private void leaveStuck() {
    long successor = reports.findServing();
    if (successor != 0) {
      context
          .consensus()
          .transferLeadership(successor)
          .whenComplete((_, failure) ->
              logLane.execute(
                  () -> AvailabilityReport.logTransfer(context.log(), successor, failure)));
    }
  }

  /** Late heartbeats still prevent an election, so a leader with slow links slows all members. */
  private void leaveCongested(long term) {
    long successor = reports.findReporting(PeerResponse.Serving::isWellConnected);
    if (successor != 0) {
      sinceAttempt = 0;
      attemptTerm = term;
      logLane.execute(() -> AvailabilityReport.logCongestion(context.log(), successor));
      // On such a link, a timeout does not show a failure. A member that still leads tries again.
      var _ = context.consensus().transferLeadership(successor);
    }
  }

  /**
   * A transfer waits behind the entries on the slow links. Followers take an election timeout to
   * trust their own links, so the leader has had that long for it.
   */
  private void replaceCongested(Leadership leadership, long candidate) {
    // All rest, or each would take its turn under a load that congests any leader.
    sinceAttempt = 0;
    if (candidate == context.memberStatus().memberId() && context.consensus().needsMajority()) {
      logLane.execute(() -> AvailabilityReport.logCampaign(context.log(), leadership.leader()));
      context.consensus().campaign(leadership.term());
    }
  }
}
