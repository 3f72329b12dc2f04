// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.spi.environment.EventLog.field;
import static io.cairn.spi.plugin.HealthCheck.Severity.FAILURE;
import static io.cairn.spi.plugin.HealthCheck.Severity.WARNING;

import io.cairn.internal.LazyLane;
import io.cairn.kernel.cluster.Takeover;
import io.cairn.kernel.request.Availability;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.plugin.HealthCheck;
import java.util.List;

/** Tells the operator why the member sends clients away. No decision depends on these causes. */
@OnLane("availability")
final class AvailabilityReport implements HealthCheck {
  private static final Problem NO_RENEWALS =
      new Problem(
          WARNING,
          "This member cannot renew leases, because it reaches no confirmed leader.",
          "Check the network between the members.");
  private static final Problem BEHIND =
      new Problem(
          WARNING,
          "This member stores or applies changes much later than the others.",
          "If this lasts, check its disk and its processor load.");
  private static final Problem STUCK =
      new Problem(
          FAILURE,
          "This member cannot serve, because it has stopped applying changes.",
          "Check its disk, its processor load, and its connection to the leader or the database.");
  private static final Problem CUT_OFF =
      new Problem(
          FAILURE,
          "This member cannot serve, and does not reach a majority of the members.",
          "Check that the others run, the network between them, and their processor load. "
              + Takeover.ADVICE
              + ".");
  private static final Problem REMOVED =
      new Problem(
          FAILURE,
          "This member cannot serve, because it has been removed from its cluster.",
          "Wait until it has stopped by itself.");

  private final EventLog log;
  private final LazyLane logLane;

  // Written by the lane. Probes read it.
  private volatile List<Problem> problems = List.of();

  AvailabilityReport(EventLog log, Scheduler scheduler) {
    this.log = log;
    this.logLane = new LazyLane(scheduler, "availability-log");
  }

  @Override
  @OnLane("any")
  public List<Problem> problems() {
    return problems;
  }

  void update(Availability availability, boolean isAlone, boolean isRemoved) {
    List<Problem> next =
        switch (availability.state()) {
          case SERVING -> availability.renews() ? List.of() : List.of(NO_RENEWALS);
          case BEHIND -> List.of(BEHIND);
          case UNAVAILABLE -> List.of(isRemoved ? REMOVED : isAlone ? CUT_OFF : STUCK);
        };
    if (next.isEmpty() && !problems.isEmpty()) {
      log(Level.INFO, "this member serves all clients again");
    } else if (!next.equals(problems)) {
      // A member that recovers passes through other problems, which are no news.
      log(
          problems.contains(CUT_OFF) || problems.contains(STUCK) ? Level.INFO : Level.WARN,
          "sending clients to other members",
          field("problem", next.getFirst().what()),
          field("remedy", next.getFirst().remedy()));
    }
    problems = next;
  }

  /** The log may be on the disk that hangs, so another lane writes it. */
  void log(Level level, String message, EventLog.Field... fields) {
    logLane.execute(() -> log.log(level, message, fields));
  }
}
