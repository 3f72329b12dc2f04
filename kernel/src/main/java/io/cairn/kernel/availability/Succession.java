// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Symptoms.ELECTION;
import static io.cairn.kernel.availability.Symptoms.LASTING;

import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.concurrent.Executor;

/** Passes this member's leadership to one that is better off. */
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

  Succession(ServiceContext context, PeerReports reports, Executor logLane) {
    this.context = context;
    this.reports = reports;
    this.logLane = logLane;
  }

  void tick(Leadership leadership, long stuckTicks) {
    sinceAttempt++;
    if (!leadership.self()) {
      return;
    }
    if (stuckTicks > 0 && stuckTicks % LASTING == 0) {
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
}
