// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.ELECTION;
import static io.cairn.kernel.availability.Ticks.LASTING;
import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.environment.OnLane;

/**
 * Replaces a leader through which the log does not advance. The log is <em>late</em> if it takes an
 * election timeout to get through a member. The leader acts first, because a transfer loses no
 * write. But a transfer waits behind the entries on slow links, so the followers act next.
 */
@OnLane("availability")
final class Succession {
  /** For how long the log is late before the leader begins a transfer. */
  private static final int TRANSFER_AFTER_TICKS = ELECTION;

  /** Writes wait during a transfer, so one that has failed is not repeated at once. */
  private static final int TRANSFER_RETRY_TICKS = LASTING;

  /** For how long the log is late before a follower asks the others to replace the leader. */
  private static final int DISTRUST_AFTER_TICKS = 2 * ELECTION;

  /** The one pause against flapping. The load may congest the links of whichever member leads. */
  private static final int PAUSE_TICKS = 60 * ELECTION;

  private final Consensus consensus;
  private final Symptoms symptoms;
  private final PeerReports peers;
  private final AvailabilityReport report;

  /** The last leader that was known. */
  private Leadership known = Leadership.NONE;

  /** For how long the log has been late under that leader. */
  private long lateTicks;

  /** How many transfers have been due in that time. */
  private int transfersDue;

  private long pauseTicksLeft;

  Succession(Consensus consensus, Symptoms symptoms, PeerReports peers, AvailabilityReport report) {
    this.consensus = consensus;
    this.symptoms = symptoms;
    this.peers = peers;
    this.report = report;
  }

  /** Whether this member may be better off than a leader whose links are slow. */
  boolean offersToLead() {
    return pauseTicksLeft <= 0
        && !(consensus instanceof SharedLogConsensus)
        && symptoms.keepsUp()
        && peers.isMajorityPrompt();
  }

  void tick(Leadership leadership) {
    pauseTicksLeft--;
    if (leadership.leader() == 0) {
      return;
    }
    if (!leadership.equals(known)) {
      noteChange(leadership);
    }
    boolean mayBeOneEntry =
        !(consensus instanceof SharedLogConsensus) && peers.isLeaderPrompt(leadership);
    String cause = symptoms.findLateness(leadership.self(), mayBeOneEntry);
    if (cause == null) {
      forgetLateness();
      return;
    }
    lateTicks++;
    if (leadership.self()) {
      handOverIfDue(cause);
    } else if (lateTicks >= DISTRUST_AFTER_TICKS
        && offersToLead()
        && consensus instanceof QuorumConsensus quorum) {
      quorum.distrustLeader(leadership.term());
    }
  }

  private void noteChange(Leadership leadership) {
    if (lateTicks >= TRANSFER_AFTER_TICKS && leadership.leader() != known.leader()) {
      pauseTicksLeft = PAUSE_TICKS;
      report.log(Level.INFO, "the leader was late, so this member will not offer to lead soon");
    }
    known = leadership;
    forgetLateness();
  }

  private void forgetLateness() {
    lateTicks = 0;
    transfersDue = 0;
  }

  private void handOverIfDue(String cause) {
    long deadline = TRANSFER_AFTER_TICKS + (long) transfersDue * TRANSFER_RETRY_TICKS;
    if (lateTicks < deadline) {
      return;
    }
    transfersDue++;
    long successor = peers.findSuccessor();
    if (successor != 0) {
      report.log(
          Level.WARN,
          "transferring leadership, because the log advances too slowly through this member",
          field("to", Long.toHexString(successor)),
          field("cause", cause));
      // On a slow link, a timeout does not show a failure. A member that still leads tries again.
      var _ = consensus.transferLeadership(successor);
    } else if (transfersDue == 2) {
      // Warn once, after the peers have had time to offer.
      report.log(
          Level.WARN,
          "the log advances too slowly through this leader, and no member offers to replace it",
          field("problem", cause),
          field(
              "remedy",
              "Remove the problem, or reduce the load. After a slow leader has been replaced,"
                  + " members wait for 60 election timeouts."));
    }
  }
}
