// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * One member's access to the shared log (J1-J8).
 *
 * <p><b>Threads.</b> Any. Stages complete on any thread. <b>Blocking.</b> Never. <b>Failure.</b>
 * Every stage completes in bounded time, or fails with {@link JournalException}.
 */
@ThreadSafe
public interface Journal extends AutoCloseable {
  /** The location of the journal, for messages. It contains no password. */
  String location();

  /**
   * Creates the journal, unless it exists. Its log begins after {@code index}.
   *
   * @param epoch the epoch in which the entries up to {@code index} were written
   * @return the cluster that the journal belongs to
   */
  CompletionStage<Long> create(long cluster, long index, long term, long epoch);

  /** Returns the cluster that the journal belongs to, or nothing if there is no journal. */
  CompletionStage<OptionalLong> findCluster();

  /**
   * Appends the request's batch, if any, records the member's progress, and reads from the log (J2,
   * J4).
   */
  CompletionStage<Response> exchange(Request request);

  /**
   * Closes the current log segment after the last entry. Does nothing if a closed segment already
   * exists.
   */
  CompletionStage<Void> rotate();

  /**
   * Drops the closed segment and the superseded snapshots, provided that the current snapshot
   * covers that segment (J6).
   */
  CompletionStage<Void> trim();

  /** Begins to store a snapshot under a new random id, and aborts any other upload. */
  CompletionStage<Void> beginSnapshot(long id);

  /** Stores one chunk of a snapshot. Chunks are numbered from 0. */
  CompletionStage<Void> writeChunk(long id, int number, Bytes data);

  /**
   * Completes an upload, which becomes the journal's current snapshot. This fails if the upload was
   * aborted, a chunk is missing, a later snapshot exists, or {@code epoch} is not the current
   * epoch.
   */
  CompletionStage<Void> completeSnapshot(StoredSnapshot snapshot, long epoch);

  /**
   * Aborts any upload, and marks the current snapshot, if there is one, as possibly wrong. The log
   * is not trimmed until another snapshot is complete.
   */
  CompletionStage<Void> distrustSnapshot();

  /** Reads one chunk of a snapshot. This fails if the snapshot has been dropped. */
  CompletionStage<Bytes> readChunk(long id, int number);

  /** Closes the connections. Calls in flight fail. */
  @Override
  void close();
}
