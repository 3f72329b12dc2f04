// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.wal.Wal;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import java.util.Arrays;

/**
 * Uses measured sync times to decide whether several syncs should be in flight at once.
 *
 * <p>With one sync at a time, a write waits for the sync in flight and then for its own sync.
 * Overlapping the syncs avoids the first wait. That helps only on a slow disk, only if writes often
 * meet a sync in flight, and only if the disk works on several syncs at once. This class measures
 * whether these conditions hold.
 */
@OnLane("raft")
final class SyncPolicy {
  /**
   * Syncs run concurrently only if a sync takes longer than this. On a faster disk, the overhead of
   * the extra threads cancels the gain.
   */
  private static final long SLOW_NANOS = 1_000_000;

  /** The mean wait for a sync in flight that costs as much as the handoffs to further threads. */
  private static final long WAIT_NANOS = 250_000;

  /**
   * The minimum time between the starts of two syncs. At two I/O operations per sync, this keeps
   * the log below a volume limit of 3000 IOPS.
   */
  private static final long GAP_NANOS_MIN = 700_000;

  /**
   * Concurrent syncs start at intervals of {@code sync duration / GAPS_PER_SYNC}. A write waits at
   * most one interval for its sync to start.
   */
  private static final int GAPS_PER_SYNC = Wal.SYNCS_MAX - 1;

  /** If concurrent syncs prove slower, syncs run one at a time for this long. */
  static final long RETRY_NANOS = 10_000_000_000L;

  static final int WINDOW = 31;

  private final long[] window = new long[Scale.count(WINDOW)];
  private final long[] intervals = new long[window.length];
  private int samples;
  private long syncedAt;
  private boolean overlaps;
  private long serialNanos;
  private long retryAt;

  SyncPolicy(long now) {
    retryAt = now;
    syncedAt = now;
  }

  boolean overlaps() {
    return overlaps;
  }

  /** The minimum time between the beginnings of two overlapping syncs. */
  long gapNanos() {
    return Math.max(GAP_NANOS_MIN, serialNanos / GAPS_PER_SYNC);
  }

  /**
   * Records the duration of a sync. The sync is ignored if the policy has switched between serial
   * and overlapping mode since the sync began.
   */
  void synced(boolean overlapped, long nanos, long now) {
    if (overlapped != overlaps) {
      return;
    }
    intervals[samples] = now - syncedAt;
    syncedAt = now;
    window[samples++] = nanos;
    if (samples < window.length) {
      return;
    }
    samples = 0;
    Arrays.sort(window);
    long median = window[window.length / 2];
    // The median interval ignores the pauses between bursts.
    Arrays.sort(intervals);
    double busyShare = (double) median / intervals[window.length / 2];
    boolean isBusy = busyShare * median / 2 >= WAIT_NANOS;
    if (!overlaps) {
      serialNanos = median;
      // Judge the disk by the fastest recent sync. On a busy machine, many syncs are slow even if
      // the disk is fast.
      overlaps = window[0] >= SLOW_NANOS && isBusy && now - retryAt >= 0;
    } else if (median > serialNanos + serialNanos / 2) {
      // Concurrent syncs do not help on this disk. Running one sync at a time gives the same
      // latency with fewer I/O operations.
      overlaps = false;
      retryAt = now + Scale.nanos(RETRY_NANOS);
    } else if (median < Math.max(SLOW_NANOS, serialNanos / 2) || !isBusy) {
      overlaps = false; // The disk has become faster or quieter, so it is measured again.
    }
  }
}
