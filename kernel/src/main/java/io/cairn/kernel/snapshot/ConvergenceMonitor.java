// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Determines whether a snapshot transfer sends records faster than clients write new ones.
 *
 * <p>A round sends the records that existed when it began; the next round sends those written
 * meanwhile. The transfer converges if a round is less than half as large as the previous round.
 * Otherwise it does not converge at the current rate.
 */
@OnLane("snapshot")
final class ConvergenceMonitor {
  /** The revision at which the round ends. */
  private long goal;

  private long bytes;
  private long bytesOfRoundBefore = Long.MAX_VALUE;
  private boolean lost;

  /** Called when the first round begins, at a state of {@code revision}. */
  void begin(long revision) {
    goal = revision;
  }

  /**
   * Called when a part of {@code length} bytes has been sent.
   *
   * @param last the revision of the last record in the part
   * @param revision the current revision of the state
   */
  void sent(long length, long last, long revision) {
    bytes += length;
    lost |= bytes > bytesOfRoundBefore / 2;
    if (last >= goal) {
      goal = revision;
      bytesOfRoundBefore = bytes;
      bytes = 0;
    }
  }

  boolean isLost() {
    return lost;
  }
}
