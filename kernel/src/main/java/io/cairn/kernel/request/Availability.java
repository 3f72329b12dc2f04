// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Whether this member can serve. It decides only who is asked: no response is correct because of
 * it.
 *
 * @param lacksLeader whether the member has known no leader for longer than an ordinary election
 *     takes
 * @param renews whether renewals can reach the leader, which they may from a member that is stuck
 * @param reportedLeader a member that says that it leads, while consensus knows no leader; or 0
 */
public record Availability(
    Obstacle obstacle, boolean lacksLeader, boolean renews, long reportedLeader) {
  public static final Availability FULL = new Availability(Obstacle.NONE, false, true);

  /** The end of a stream after which its client opens another, unnoticed by the application. */
  public static final Reason USE_ANOTHER_MEMBER =
      new Reason.Refused(Refusal.UNAVAILABLE, "this member cannot serve; use another member");

  /** Why clients are better off on another member. */
  public enum Obstacle {
    NONE,
    /** Renewals do not reach a leader that can confirm them. */
    UNREACHABLE_LEADER,
    /** The member completes its requests, but much later than another. */
    LAGGING,
    /** The member still serves from memory, but will stop if its disk does not return. */
    STALLED_DISK,
    /** Linearizable reads make no progress here, but succeed on another member. */
    STUCK,
    /** Linearizable reads make no progress, and no majority responds. */
    ISOLATED
  }

  /** Describes a member to which no leader has been reported. */
  public Availability(Obstacle obstacle, boolean lacksLeader, boolean renews) {
    this(obstacle, lacksLeader, renews, 0);
  }

  /** Returns a copy with another {@link #reportedLeader}. */
  public Availability withReportedLeader(long member) {
    return new Availability(obstacle, lacksLeader, renews, member);
  }

  /** Whether linearizable reads and writes can succeed on this member. */
  public boolean isServing() {
    return obstacle != Obstacle.ISOLATED && obstacle != Obstacle.STUCK;
  }

  /** Whether new requests should go to another member. */
  public boolean divertsRequests() {
    return obstacle != Obstacle.NONE && obstacle != Obstacle.UNREACHABLE_LEADER;
  }

  /**
   * Returns the refusal of a linearizable read or a write, or null if it may proceed. Clients
   * repeat a refused request, so it must not have had any effect.
   */
  public @Nullable Reason refusalOfRequest(Caller caller) {
    // etcd's Go client repeats writes after no other error.
    return divertsRequests() && caller.call().triesOtherMembers()
        ? new Reason.DeadlineExceeded()
        : null;
  }

  /** Whether a stream of renewals should move. Nothing is lost with such a stream. */
  public boolean divertsRenewalsOf(Caller caller) {
    return !renews && caller.call().triesOtherMembers();
  }

  /** Whether a stream ends with {@link Reason.NoLeader}, which reaches the application. */
  public boolean lacksLeaderFor(Caller caller) {
    return lacksLeader && caller.requireLeader();
  }
}
