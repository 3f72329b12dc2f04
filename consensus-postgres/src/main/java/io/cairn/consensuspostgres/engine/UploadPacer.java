// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the upload of a snapshot over time. The chunks share the database's WAL with the writes
 * of clients, so an upload at full speed delays every commit.
 *
 * <p>The log cannot be trimmed until the upload has finished. The upload therefore follows a
 * schedule: the more the log has grown, the more bytes are due. An upload that is behind schedule
 * does not pause.
 */
@ThreadSafe
final class UploadPacer {
  /**
   * An upload is on schedule if it has sent this many bytes for each byte in the log's current
   * segment. That segment then grows to about a quarter of the snapshot's size. {@link
   * Housekeeping} allots the other three quarters to the closed segment.
   */
  private static final int LEAD = 4;

  /** A pause lasts this many times as long as the preceding chunk took. */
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
