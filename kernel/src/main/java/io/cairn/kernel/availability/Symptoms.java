// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Availability.Obstacle;

/**
 * What a member knows about its ability to serve, and the decision that follows. All durations are
 * in ticks, so a pause of the process is not taken for a fault.
 *
 * @param waited the age of the member's own pending linearizable read
 * @param lag that age, or the duration of the last read if that is longer
 * @param idle since the state machine has done any work
 * @param unlogged since the log has stored an entry, while applied ones wait for it
 * @param unreached for how long a renewal would be overdue
 * @param leaderless since the member has known a leader
 */
record Symptoms(
    long waited, long lag, long idle, long unlogged, long unreached, long leaderless, Peers peers) {
  /** The ticks in an election timeout. */
  static final int ELECTION = 10;

  /** A read is prompt if it takes no longer. The gap to {@link #ELECTION} prevents flapping. */
  static final int PROMPT = 4;

  /** A delay after which the peers are asked, so that their reports arrive before they matter. */
  static final int DOUBT = 2;

  /** A duration that an ordinary election or a burst of load does not reach. */
  static final int LASTING = 3 * ELECTION;

  /**
   * The reports of the other voters.
   *
   * @param isMajority whether those that respond form a majority with this member
   * @param serving for how long one of them has served promptly
   */
  record Peers(boolean isMajority, long serving) {}

  Availability decide(Availability before) {
    Obstacle obstacle = obstacle(before);
    boolean renews = obstacle == Obstacle.NONE || unreached <= PROMPT;
    return new Availability(obstacle, leaderless >= LASTING, renews);
  }

  /** If a majority responds and is no better off, as during an election, waiting is best. */
  private Obstacle obstacle(Availability before) {
    boolean isBlocked = Math.min(waited, Math.max(idle, unreached)) >= ELECTION;
    // An election among the others briefly slows them, which is no reason to take clients back.
    boolean hasAlternative = peers.serving >= PROMPT || before.divertsRequests();
    if (isBlocked && !peers.isMajority && peers.serving == 0) {
      return Obstacle.ISOLATED;
    }
    if (isBlocked && hasAlternative) {
      return Obstacle.STUCK;
    }
    if (unlogged >= LASTING / 2 && hasAlternative) {
      return Obstacle.STALLED_DISK;
    }
    if (Math.min(lag, peers.serving) > (before.divertsRequests() ? PROMPT : LASTING)) {
      return Obstacle.LAGGING;
    }
    return unreached >= ELECTION && waited <= PROMPT ? Obstacle.UNREACHABLE_LEADER : Obstacle.NONE;
  }
}
