// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.ToolException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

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

  private final Side target;
  private final long self = ThreadLocalRandom.current().nextLong(1_000_000_000, 2_000_000_000);
  private long predecessor = NONE;
  private boolean isDisplacing;

  // Set by the switch, read by the replay.
  private volatile boolean isReleased;

  Claim(Side target) {
    this.target = target;
  }

  /** Whether a process has claimed the target. {@link #take} displaces only that process. */
  boolean exists() throws InterruptedException {
    predecessor = owner();
    return predecessor != NONE;
  }

  void take() throws ToolException, InterruptedException {
    long owner = owner();
    if (owner != self) {
      if (owner != predecessor && !(owner == NONE && isDisplacing)) {
        throw displaced();
      }
      if (owner != NONE) {
        isDisplacing = true;
        target.revoke(List.of(LEASE));
      }
      target.grant(Map.of(LEASE, self));
    }
    if (isDisplacing) {
      Thread.sleep(CHECK_INTERVAL.multipliedBy(2));
    }
  }

  void check() throws ToolException, InterruptedException {
    long owner = owner();
    if (owner != self && !(owner == NONE && isReleased)) {
      throw displaced();
    }
  }

  /** Removes the mark, which completes a switch. */
  void release() throws ToolException, InterruptedException {
    check();
    isReleased = true;
    if (owner() == self) {
      target.revoke(List.of(LEASE));
    }
  }

  private long owner() throws InterruptedException {
    long owner = target.describe(List.of(LEASE)).getFirst().grantedTtlSeconds();
    if (owner == NONE && target.leases().contains(LEASE)) {
      throw StepFailure.unappliedGrant(LEASE);
    }
    return owner;
  }

  private static ToolException displaced() {
    return new ToolException("another 'cairnutl follow' has taken over the target");
  }
}
