// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Paces outgoing snapshots. After each part the sender pauses for as long as the part took to
 * produce. If clients need the processors or the disk, a part takes longer and the pauses grow with
 * it. On an idle member only the maximum rate limits the transfer.
 */
@OnLane("snapshot")
final class TransferThrottle {
  /** The longest pause, as a multiple of a part's time at the maximum rate. */
  static final int PAUSE_MAX = 32;

  private static final double SECOND = 1e9;

  private final long bytesPerSecondMax;

  /** Nothing is sent before this time. */
  private long nextNanos;

  /**
   * A throttle.
   *
   * @param bytesPerSecondMax 0 for neither limit nor pauses
   */
  TransferThrottle(long bytesPerSecondMax, long now) {
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.nextNanos = now;
  }

  /** The time until the next part may be sent; 0 or less if it may be sent at once. */
  long waitNanos(long now) {
    return nextNanos - now;
  }

  /**
   * Accounts for a part of {@code bytes} that was produced between {@code begun} and {@code now}.
   */
  void sent(long bytes, long begun, long now) {
    if (bytesPerSecondMax > 0) {
      double bound = bytes * SECOND / bytesPerSecondMax;
      double pause = Math.clamp((double) (now - begun), bound, PAUSE_MAX * bound);
      nextNanos = now + Math.max(0, waitNanos(now)) + (long) pause;
    }
  }
}
