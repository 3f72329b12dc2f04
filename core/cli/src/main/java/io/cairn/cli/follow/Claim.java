// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Marks the target as a copy, and names the one process that may write to it. The mark is a lease
 * without keys, because such a lease creates no revision. Its TTL of several decades is random, and
 * identifies the process.
 */
final class Claim {
  /** The lease's ID, which is "cairn" in ASCII. */
  static final long LEASE = 0x636169726eL;

  /** How long the owner may write without checking its claim. */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final long NONE = 0;

  /** How long a switch that was killed keeps other runs waiting. */
  private static final long SWITCHING_TTL_SECONDS = 10;

  private final Host host;
  private final Side target;
  private final boolean switches;
  private final long self;
  private long predecessor = NONE;
  private boolean isDisplacing;
  private boolean hasMarks;

  // Set by the switch, read by the replay.
  private volatile boolean isReleased;

  Claim(Host host, Side target, boolean switches) {
    this.host = host;
    this.target = target;
    this.switches = switches;
    self = Mark.LASTING_SECONDS + host.random(1_000_000_000);
  }

  /** Whether a process has claimed the target. {@link #take} displaces only that process. */
  boolean exists() throws InterruptedException {
    predecessor = owner();
    return predecessor != NONE;
  }

  void take() throws ToolException, InterruptedException {
    if (owner() != self) {
      // A service manager restarts a follower that a switch has displaced.
      if (Mark.SWITCHING.isSetExcept(target, self)) {
        throw new StepFailure("another 'cairnutl follow' is switching to the target");
      }
      long owner = owner();
      if (owner != predecessor && !(owner == NONE && isDisplacing)) {
        throw displaced();
      }
      hasMarks = true;
      if (switches) {
        Mark.SWITCHING.set(target, self, SWITCHING_TTL_SECONDS);
      }
      Mark.WRITING.set(target, self, Mark.LASTING_SECONDS);
      if (owner != NONE) {
        isDisplacing = true;
        target.revoke(List.of(LEASE));
      }
      target.grant(Map.of(LEASE, self));
    }
    if (isDisplacing) {
      host.sleep(CHECK_INTERVAL.multipliedBy(2));
    }
  }

  void check() throws ToolException, InterruptedException {
    long owner = owner();
    if (owner != self && !(owner == NONE && isReleased)) {
      throw displaced();
    }
  }

  /** Keeps other runs from displacing this switch, and pauses. */
  void defend() throws InterruptedException {
    var _ = target.await(target.store().lease().keepAlive(LOCAL, Mark.SWITCHING.lease(self)));
    host.sleep(CHECK_INTERVAL);
  }

  /** Whether an earlier run may have left writes on their way. */
  boolean hasUnsettledPredecessor() throws InterruptedException {
    return Mark.WRITING.isSetExcept(target, self);
  }

  /** Removes the claim, which completes a switch. */
  void release() throws ToolException, InterruptedException {
    check();
    isReleased = true;
    if (owner() == self) {
      target.revoke(List.of(LEASE));
    }
    // While this mark lasts, no other run can have taken over and lifted the fence.
    if (!Mark.SWITCHING.isSet(target, self)) {
      throw new ToolException(
          "the command has lost contact with the target for more than %d seconds; repeat the switch"
              .formatted(SWITCHING_TTL_SECONDS));
    }
  }

  /**
   * Removes the marks of this run. {@code isSettled} says that none of its writes can still act.
   */
  void leave(boolean isSettled) throws InterruptedException {
    if (hasMarks) {
      target.revoke(
          target.marks().stream()
              .filter(mark ->
                  mark == Mark.SWITCHING.lease(self)
                      || (isSettled && mark == Mark.WRITING.lease(self)))
              .toList());
    }
  }

  private long owner() throws InterruptedException {
    long owner = target.describe(List.of(LEASE)).getFirst().grantedTtlSeconds();
    if (owner == NONE && target.marks().contains(LEASE)) {
      throw StepFailure.unappliedGrant(LEASE);
    }
    return owner;
  }

  private static ToolException displaced() {
    return new ToolException("another 'cairnutl follow' has taken over the target");
  }
}
