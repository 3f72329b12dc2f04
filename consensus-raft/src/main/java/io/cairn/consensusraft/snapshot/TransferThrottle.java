// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Limits the rate of all outgoing snapshots together. The time that it takes to produce a part is
 * deducted from the pause after that part.
 */
@OnLane("snapshot")
final class TransferThrottle {

  private static final double SECOND = 1e9;

  private final long bytesPerSecondMax;

  /** Nothing is sent before this time. */
  private long nextNanos;

  /**
   * A throttle.
   *
   * @param bytesPerSecondMax 0 for no limit
   */
  TransferThrottle(long bytesPerSecondMax, long now) {
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.nextNanos = now;
  }

  /** The time until the next part may be sent; 0 or less if it may be sent at once. */
  long waitNanos(long now) {
    return nextNanos - now;
  }

  /** Accounts for a part of {@code bytes} whose production began at {@code begun}. */
  void sent(long bytes, long begun) {
    if (bytesPerSecondMax > 0) {
      long share = (long) (bytes * SECOND / bytesPerSecondMax);
      nextNanos = begun + Math.max(0, waitNanos(begun)) + share;
    }
  }
}
