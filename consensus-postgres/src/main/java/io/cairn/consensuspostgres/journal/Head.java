// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

/**
 * The state of a journal.
 *
 * @param index the index of the last entry
 * @param leader the leader of {@code term}, 0 for none
 * @param start the index just before the log's first entry
 * @param boundary the last index of the closed segment; equal to {@code start} if there is none
 * @param segmentBytes the size of the batches after {@code boundary}
 * @param isSnapshotDistrusted whether the snapshot {@linkplain Journal#distrustSnapshot must be
 *     replaced}
 * @param branch 0 at first, and a random positive number in a copy of the journal (J7)
 * @param isInDoubt whether the journal may have been restored (J8)
 */
public record Head(
    long cluster,
    long epoch,
    long index,
    long term,
    long leader,
    long start,
    long boundary,
    long segmentBytes,
    StoredSnapshot snapshot,
    boolean isSnapshotDistrusted,
    long branch,
    boolean isInDoubt) {
  /**
   * Whether this journal holds everything needed to rebuild a member from scratch. This is false
   * only while the journal is being initialized from an existing member's state.
   */
  public boolean isComplete() {
    return snapshot.index() >= start;
  }
}
