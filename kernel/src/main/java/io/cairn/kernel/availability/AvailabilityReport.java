// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.HealthCheck.Problem;
import io.cairn.spi.plugin.HealthCheck.Severity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains a member's availability to its operator. */
public final class AvailabilityReport {
  private AvailabilityReport() {}

  /** Returns the problem, or an empty list if there is none. */
  public static List<Problem> problems(Availability availability) {
    Severity severity = availability.isServing() ? Severity.WARNING : Severity.FAILURE;
    return switch (availability.obstacle()) {
      case NONE -> List.of();
      case STALLED_DISK ->
          List.of(
              new Problem(
                  severity,
                  "This member's disk does not complete its writes.",
                  "Check the disk. The member serves from memory for as long as it can."));
      case UNREACHABLE_LEADER ->
          List.of(
              new Problem(
                  severity,
                  "This member cannot renew leases, because it reaches no confirmed leader.",
                  "Check the network between the members."));
      case ISOLATED ->
          List.of(
              new Problem(
                  severity,
                  "This member cannot serve, and does not reach a majority of the members.",
                  "Check that the others run, the network between them, and their processor"
                      + " load."));
      case LAGGING ->
          List.of(
              new Problem(
                  severity,
                  "This member applies changes much later than the others.",
                  "If this lasts, check its disk and its processor load."));
      case STUCK ->
          List.of(
              new Problem(
                  severity,
                  "This member cannot serve, because it has stopped applying changes.",
                  "Check its disk, its processor load, and its connection to the leader or the"
                      + " database."));
    };
  }

  static void log(EventLog log, Availability before, Availability next) {
    if (next.obstacle() == before.obstacle()) {
      return;
    }
    if (next.obstacle() == Availability.Obstacle.NONE) {
      log.info("this member serves all clients again");
    }
    if (before.obstacle() == Availability.Obstacle.ISOLATED
        && next.obstacle() == Availability.Obstacle.STUCK) {
      log.info("this member reaches the others again, and will serve when it has caught up");
      return;
    }
    if (!before.isServing() && next.obstacle() == Availability.Obstacle.LAGGING) {
      log.info("this member is catching up");
      return;
    }
    for (Problem problem : problems(next)) {
      log.warn(
          "sending clients to other members",
          field("problem", problem.what()),
          field("remedy", problem.remedy()));
    }
  }

  static void logTransfer(EventLog log, long successor, @Nullable Throwable failure) {
    if (failure == null) {
      log.warn(
          "transferred leadership to a member that serves, because this one has stopped applying"
              + " changes; check its disk",
          field("to", Long.toHexString(successor)));
    } else {
      log.warn(
          "this member has stopped applying changes, and could not transfer its leadership; restart"
              + " it",
          field("error", StoreFutures.cause(failure).toString()));
    }
  }

  static void logCongestion(EventLog log, long successor) {
    log.warn(
        "transferring leadership, because the others reach each other much sooner than this"
            + " member; check its network and its processor load",
        field("to", Long.toHexString(successor)));
  }

  static void logCampaign(EventLog log, long leader) {
    log.warn(
        "starting an election, because the followers reach each other much sooner than the leader;"
            + " check its network and its processor load",
        field("leader", Long.toHexString(leader)));
  }
}
