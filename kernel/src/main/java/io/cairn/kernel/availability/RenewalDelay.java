// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;

/**
 * Tells a slow way to the leader from a broken one. A client that is sent away loses the renewal
 * that is under way, and might never complete one on a slow link. So a delay that has recently
 * ended in success is expected again.
 */
@OnLane("availability")
final class RenewalDelay {
  private long waited;
  private long expected;
  private long calm;

  /** Returns for how many ticks a renewal has been overdue. */
  long tick(boolean wouldSucceed) {
    if (wouldSucceed && waited > Symptoms.PROMPT) {
      expected = Math.clamp(waited, expected, Symptoms.LASTING);
    }
    waited = wouldSucceed ? 0 : waited + 1;
    calm = waited > Symptoms.PROMPT ? 0 : calm + 1;
    if (calm >= Symptoms.LASTING) {
      expected = 0;
    }
    return Math.max(0, waited - 2 * expected);
  }
}
