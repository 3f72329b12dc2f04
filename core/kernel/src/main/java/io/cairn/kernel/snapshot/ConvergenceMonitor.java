// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.spi.environment.OnLane;

/**
 * Determines whether a snapshot transfer sends records faster than clients write new ones.
 *
 * <p>A record is old if it existed when the transfer began, and new otherwise. The monitor adds up
 * the bytes sent for each kind. The transfer counts as falling behind once {@code newBytes >
 * oldBytes / 2}. Totals are used because a single large revision or a short burst of writes says
 * nothing about the long-term rates.
 */
@OnLane("owner")
final class ConvergenceMonitor {
  private long startRevision;
  private long oldBytes;
  private long newBytes;

  /** Called when the transfer begins. {@code revision} is the store's revision at that time. */
  void begin(long revision) {
    startRevision = revision;
  }

  /**
   * Called when a snapshot part of {@code length} bytes has been sent.
   *
   * @param last the revision of the last record in the part
   */
  void sent(long length, long last) {
    if (last <= startRevision) {
      oldBytes += length;
    } else {
      newBytes += length;
    }
  }

  boolean fallsBehind() {
    return newBytes > oldBytes / 2;
  }
}
