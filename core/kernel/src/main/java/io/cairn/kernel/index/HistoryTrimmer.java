// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;

/** Compacts the index of a tool that replays a history, so that its memory follows the state. */
@OnLane("caller")
public final class HistoryTrimmer {
  private static final long GROWTH_BYTES_MIN = 1 << 20;

  private final KeyIndex index;
  private long trimmedRevision;
  private long dueBytes;

  public HistoryTrimmer(KeyIndex index) {
    this.index = index;
  }

  /**
   * Drops what no read at {@code floor} or later needs. A compaction visits the whole index, so it
   * waits until the index has grown by an eighth.
   *
   * @param revision that of the newest write
   */
  public void trim(long floor, long revision) {
    if (floor <= trimmedRevision || index.usedBytes() < dueBytes) {
      return;
    }
    IndexCompaction compaction = index.writer().compaction(floor);
    for (boolean hasMore = true; hasMore; ) {
      hasMore = compaction.step(LoadRun.RECORDS_MAX, (_, _, _) -> {});
      var _ = index.writer().publish(revision);
    }
    trimmedRevision = floor;
    long used = index.publishedBytes();
    dueBytes = used + Math.max(Scale.bytes(GROWTH_BYTES_MIN), used / 8);
  }
}
