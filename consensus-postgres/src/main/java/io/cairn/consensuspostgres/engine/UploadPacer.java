// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the upload of a snapshot over time. The chunks share the database's WAL with the writes
 * of clients, so an upload at full speed delays every commit.
 *
 * <p>The log cannot be trimmed until the upload has finished. The upload must therefore keep pace
 * with the growth of the log. If the upload falls behind, it does not pause between chunks.
 */
@ThreadSafe
final class UploadPacer {
  /**
   * The number of bytes that an upload must send per byte of log growth to stay on schedule. For a
   * snapshot of 100 MB, the current log segment thus grows to about 25 MB during the upload. {@link
   * Housekeeping} closed the previous segment at 75 MB, so the two segments together are about as
   * large as the snapshot.
   */
  private static final int LEAD = 4;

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

  /** Returns the pause after a chunk that took {@code chunkNanos} to read and to write. */
  long pauseNanos(long uploadedBytes, long chunkNanos) {
    return uploadedBytes < dueBytes ? 0 : Math.min(PAUSE_FACTOR * chunkNanos, PAUSE_NANOS_MAX);
  }
}
