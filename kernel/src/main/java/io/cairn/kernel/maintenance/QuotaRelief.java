// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reclaims space in a store that is near its quota. An engine may tolerate garbage or sparse pages,
 * but such a store needs every byte that compactions have freed.
 */
@ThreadSafe
final class QuotaRelief {
  /** A reclaim may rewrite the store, so the pause after it is this many times as long. */
  private static final int PAUSE_FACTOR = 20;

  private final TimeSource time;
  private final Supplier<CompletableFuture<?>> reclaim;

  // Guarded by this. A start forgets the revision, and so repeats an interrupted reclaim.
  private long reclaimedRevision;
  private int running;
  private long pauseEndNanos;
  private long mostBytesLeft;

  /** Creates an instance. {@code reclaim} must log its own failure. */
  QuotaRelief(TimeSource time, Supplier<CompletableFuture<?>> reclaim) {
    this.time = time;
    this.reclaim = reclaim;
    this.pauseEndNanos = time.nanos();
  }

  /**
   * Reclaims at most once for each compaction. A pause ends early if the store has used up half of
   * the space that it had left, or is full.
   */
  void relieve(long compactRevision, long bytesLeft, boolean isFull) {
    long begun;
    synchronized (this) {
      begun = time.nanos();
      mostBytesLeft = Math.max(mostBytesLeft, bytesLeft);
      boolean pauses = begun - pauseEndNanos < 0 && bytesLeft > mostBytesLeft / 2;
      if (compactRevision <= reclaimedRevision || (!isFull && (running > 0 || pauses))) {
        return;
      }
      mostBytesLeft = bytesLeft;
      reclaimedRevision = compactRevision;
      running++;
    }
    var _ = reclaim.get().whenComplete((_, _) -> ended(begun));
  }

  private synchronized void ended(long begun) {
    long now = time.nanos();
    running--;
    pauseEndNanos = now + PAUSE_FACTOR * (now - begun);
  }
}
