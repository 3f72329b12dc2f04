// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the upload of a snapshot over time. The chunks share the database's WAL with the writes
 * of clients, so an upload at full speed delays every commit.
 *
 * <p>An upload pauses only while it is on schedule. The log cannot be trimmed until the upload has
 * finished, so the growth of the log sets the schedule.
 */
@ThreadSafe
final class UploadPacer {
  /**
   * The upload must have this many times the size of the log's current segment. The other three
   * quarters of the log's space belong to the closed segment; see {@link Housekeeping}.
   */
  private static final int LEAD = 4;

  /** A pause lasts this many times as long as the preceding chunk took. */
  private static final int PAUSE_FACTOR = 4;

  /** This limit keeps a stall of the database from causing a much longer pause. */
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  // The journal lane writes this field, and the snapshot lane reads it.
  private volatile long dueBytes;

  /** Updates the schedule. Other members wait for an incomplete journal, so all bytes are due. */
  void observe(Head head) {
    dueBytes = head.isComplete() ? LEAD * head.segmentBytes() : Long.MAX_VALUE;
  }

  /** Returns the pause after a chunk that took {@code chunkNanos} to read and to write. */
  long pauseNanos(long uploadedBytes, long chunkNanos) {
    return uploadedBytes < dueBytes ? 0 : Math.min(PAUSE_FACTOR * chunkNanos, PAUSE_NANOS_MAX);
  }
}
