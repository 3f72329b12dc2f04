// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Limits the rate of outgoing snapshots: a maximum rate, and pauses that are several times as long
 * as the work. If other work wants the processors or the disk, a part takes longer to produce, and
 * the pauses grow with it, so that writes are hardly slowed by a transfer. Pauses are bounded as
 * well, so that each transfer ends.
 *
 * <p>A transfer begins at a sixteenth of the maximum rate, which doubles every second. Its receiver
 * has often just started, and its code is still being compiled, which makes each part several times
 * as expensive.
 */
@OnLane("snapshot")
final class TransferThrottle {
  /**
   * The length of pauses, as a multiple of the work time or of a part's time at the maximum rate,
   * whichever is less.
   */
  static final int RESTS = 7;

  private static final int FIRST_SHARE = 16;
  private static final double SECOND = 1e9;

  private final long bytesPerSecondMax;

  /** When the last transfer began. */
  private long begunNanos;

  /** Nothing is sent before this time. */
  private long nextNanos;

  /**
   * A throttle.
   *
   * @param bytesPerSecondMax 0 for neither limit nor pauses
   */
  TransferThrottle(long bytesPerSecondMax, long now) {
    this.bytesPerSecondMax = bytesPerSecondMax;
    begin(now);
  }

  /** A transfer begins. */
  void begin(long now) {
    begunNanos = now;
    nextNanos = now;
  }

  /** The time until the next part may be sent; 0 or less if it may be sent at once. */
  long waitNanos(long now) {
    return nextNanos - now;
  }

  /** A part of {@code bytes} was produced between {@code begun} and {@code now}, and is sent. */
  void sent(long bytes, long begun, long now) {
    if (bytesPerSecondMax > 0) {
      double bound = bytes * SECOND / bytesPerSecondMax;
      double transport =
          bound * Math.max(1, FIRST_SHARE / Math.pow(2, (now - begunNanos) / SECOND));
      double rest = RESTS * Math.min((double) (now - begun), bound);
      nextNanos = now + Math.max(0, waitNanos(now)) + (long) Math.max(transport, rest);
    }
  }
}
