// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.environment.OnLane;

/**
 * Slows this member's writes while they outrun the upload of a snapshot. Otherwise the upload might
 * never finish, and the log would fill the database.
 *
 * <p>After each overdue chunk, the leader grants every member some bytes. The limit lapses soon
 * after the last grant, so an upload that has caught up, stalled or failed holds no writes.
 */
@OnLane("journal")
final class WriteThrottle {
  private final long lapseNanos;
  private long endNanos;

  /** A large proposal waits until enough has accumulated, so it leaves no debt to small ones. */
  private long creditBytes;

  WriteThrottle(long lapseNanos, long nowNanos) {
    this.lapseNanos = lapseNanos;
    this.endNanos = nowNanos;
  }

  void grant(int bytes, long nowNanos) {
    creditBytes = (isLimited(nowNanos) ? creditBytes : 0) + bytes;
    endNanos = nowNanos + lapseNanos;
  }

  /** Returns the largest size of the next batch. */
  long allowedBytes(long nowNanos) {
    return isLimited(nowNanos) ? creditBytes : Long.MAX_VALUE;
  }

  void sent(int bytes) {
    creditBytes -= bytes;
  }

  private boolean isLimited(long nowNanos) {
    return nowNanos - endNanos < 0;
  }
}
