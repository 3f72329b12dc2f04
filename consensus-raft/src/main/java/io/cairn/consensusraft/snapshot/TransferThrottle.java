// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Limits the combined rate of all outgoing snapshots by pausing after each snapshot part. The time
 * spent producing a part is deducted from the pause.
 */
@OnLane("snapshot")
final class TransferThrottle {

  private static final double SECOND = 1e9;

  private final long bytesPerSecondMax;

  /** Nothing is sent before this time. */
  private long nextNanos;

  /**
   * Creates a throttle.
   *
   * @param bytesPerSecondMax the maximum send rate, or 0 for no limit
   */
  TransferThrottle(long bytesPerSecondMax, long now) {
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.nextNanos = now;
  }

  /**
   * Returns the time until the next snapshot part may be sent, or a value of 0 or less if no wait
   * is needed.
   */
  long waitNanos(long now) {
    return nextNanos - now;
  }

  /**
   * Counts a snapshot part of size {@code bytes} against the rate limit. {@code begun} is the time
   * at which the sender began to produce the part.
   */
  void sent(long bytes, long begun) {
    if (bytesPerSecondMax > 0) {
      long share = (long) (bytes * SECOND / bytesPerSecondMax);
      nextNanos = begun + Math.max(0, waitNanos(begun)) + share;
    }
  }
}
