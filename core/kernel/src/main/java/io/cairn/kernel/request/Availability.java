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
 */
public record Availability(State state, boolean lacksLeader, boolean renews) {
  public static final Availability FULL = new Availability(State.SERVING, false, true);

  /** The end of a stream after which its client opens another, unnoticed by the application. */
  public static final Reason USE_ANOTHER_MEMBER =
      new Reason.Refused(Refusal.UNAVAILABLE, "this member cannot serve; use another member");

  /** The package {@code availability} has the table of causes and effects. */
  public enum State {
    SERVING,
    /** The member completes its requests, but another is much better off. */
    BEHIND,
    /** Linearizable reads and writes make no progress here. */
    UNAVAILABLE
  }

  /** Whether linearizable reads and writes can succeed on this member. */
  public boolean isServing() {
    return state != State.UNAVAILABLE;
  }

  /** Whether new requests should go to another member. */
  public boolean divertsRequests() {
    return state != State.SERVING;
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
