// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Whether this member can serve, and what follows for each kind of call. It decides only who is
 * asked: no response is correct because of it.
 *
 * @param abandonsWrites whether writes that have left are reported with an unknown outcome, to
 *     clients that can go elsewhere
 * @param lacksLeader whether the member has been out of step with a leader for longer than an
 *     ordinary election takes
 * @param renews whether renewals can reach the leader, which they may from a member that is stuck
 */
public record Availability(
    Obstacle obstacle, boolean abandonsWrites, boolean lacksLeader, boolean renews) {
  public static final Availability FULL = new Availability(Obstacle.NONE, false, false, true);

  /** What keeps a member from serving. */
  public enum Obstacle {
    NONE,
    /** The member still serves from memory, but will stop if its disk does not return. */
    STALLED_DISK,
    /** Renewals do not reach a leader that can confirm them. */
    UNREACHABLE_LEADER,
    /** Linearizable reads hang, and no majority responds. */
    ISOLATED,
    /** Linearizable reads hang here, but succeed on another member. */
    BEHIND
  }

  /** Whether linearizable reads and writes can succeed on this member. */
  public boolean isServing() {
    return obstacle != Obstacle.ISOLATED && obstacle != Obstacle.BEHIND;
  }

  /**
   * Returns the refusal of a linearizable read or a write, or null if it may proceed. Clients
   * repeat a refused request, so it must not have had any effect.
   */
  public @Nullable Reason refusalOfRequest(Caller caller) {
    if (isServing() && obstacle != Obstacle.STALLED_DISK) {
      return null;
    }
    if (caller.call().triesOtherMembers()) {
      return new Reason.DeadlineExceeded(); // etcd's Go client repeats writes after no other error.
    }
    return !isServing() && caller.requireLeader() ? new Reason.NoLeader() : null;
  }

  /**
   * Returns the reason to end a watch stream, or null. The first reason lets a client resume
   * elsewhere unnoticed, whereas {@link Reason.NoLeader} reaches its application.
   */
  public @Nullable Reason endOfWatch(Caller caller) {
    return endOfStream(caller, !isServing());
  }

  /** Returns the reason to end a stream of renewals, or null. */
  public @Nullable Reason endOfRenewals(Caller caller) {
    return renews ? null : endOfStream(caller, true);
  }

  private @Nullable Reason endOfStream(Caller caller, boolean isHindered) {
    if (lacksLeader && caller.requireLeader()) {
      return new Reason.NoLeader();
    }
    return isHindered && caller.call().triesOtherMembers()
        ? new Reason.Refused(Refusal.UNAVAILABLE, "this member cannot serve; use another member")
        : null;
  }
}
