// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the upload of a snapshot over time. The chunks share the database's WAL with the writes
 * of clients, so an upload at full speed delays every commit.
 *
 * <p>The log cannot be trimmed until the upload has finished. The upload must therefore keep pace
 * with the growth of the log. If the upload falls behind, it does not pause between chunks. If that
 * is not enough, it is overdue, and the members {@linkplain WriteThrottle slow their writes}.
 */
@ThreadSafe
final class UploadPacer {
  /**
   * The number of bytes that an upload must send per byte of log growth to stay on schedule. For a
   * snapshot of 120 MB, the current log segment thus grows to about 20 MB during the upload. {@link
   * Housekeeping} closed the previous segment at 80 MB, so the two segments together are smaller
   * than the snapshot.
   */
  private static final int LEAD = 6;

  /** The log may be this far ahead of the schedule, so that a burst of writes is not slowed. */
  static final long SLACK_BYTES = 4 << 20;

  /** The pause after a chunk is the chunk's upload time multiplied by this factor. */
  private static final int PAUSE_FACTOR = 4;

  /**
   * The longest pause. Without this limit, a database stall would be followed by a pause several
   * times as long.
   */
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  // The journal lane writes this field, and the snapshot lane reads it.
  private volatile long dueBytes;

  /**
   * Updates the schedule. If the journal is incomplete, other members are waiting for this
   * snapshot, so the upload never pauses.
   */
  void observe(Head head) {
    dueBytes = head.isComplete() ? LEAD * head.segmentBytes() : Long.MAX_VALUE;
  }

  /** An incomplete journal takes no writes, so its upload is never overdue. */
  boolean isOverdue(long uploadedBytes) {
    long due = dueBytes;
    return due < Long.MAX_VALUE && uploadedBytes < due - LEAD * Scale.bytes(SLACK_BYTES);
  }

  /** Returns what each member may write for an overdue chunk. One share is left to catch up. */
  static int grantBytes(int chunkBytes, int members) {
    return Math.ceilDiv(chunkBytes, LEAD * (members + 1));
  }

  /** Returns the pause after a chunk that took {@code chunkNanos} to read and to write. */
  long pauseNanos(long uploadedBytes, long chunkNanos) {
    return uploadedBytes < dueBytes ? 0 : Math.min(PAUSE_FACTOR * chunkNanos, PAUSE_NANOS_MAX);
  }
}
