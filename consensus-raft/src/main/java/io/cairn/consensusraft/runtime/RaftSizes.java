// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.wal.WalOptions;

/**
 * Sizes that operators do not configure. Simulations use small values to exercise code paths that
 * are otherwise rare.
 *
 * @param wal the options for the log's files
 * @param kept the limits on the applied entries that stay in the log for followers
 * @param appendBytesMax the maximum size of the entries in one append message
 * @param inflightMax the maximum number of unacknowledged append messages per follower
 * @param backlogBytesMax the bytes of unapplied entries that stay in memory; a small heap lowers
 *     this limit
 */
public record RaftSizes(
    WalOptions wal,
    LogCompactor.Kept kept,
    int appendBytesMax,
    int inflightMax,
    long backlogBytesMax) {
  /**
   * Creates an instance without a fixed backlog limit. The memory for unapplied entries then
   * depends only on the heap size.
   */
  public RaftSizes(WalOptions wal, LogCompactor.Kept kept, int appendBytesMax, int inflightMax) {
    this(wal, kept, appendBytesMax, inflightMax, Long.MAX_VALUE);
  }

  /** The sizes that production members use. */
  public static final RaftSizes STANDARD =
      new RaftSizes(
          WalOptions.in(RaftConsensus.DIRECTORY), LogCompactor.Kept.STANDARD, 512 << 10, 512);

  /** Returns a copy with the given WAL options and log retention limits. */
  RaftSizes with(WalOptions otherWal, LogCompactor.Kept otherKept) {
    return new RaftSizes(otherWal, otherKept, appendBytesMax, inflightMax, otherKept.memoryBytes());
  }
}
