// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.spi.archive.ObjectStore;

/**
 * The configuration of the archiver.
 *
 * @param store the object store; the caller closes it after the archiver has stopped
 * @param objectBytes the size of an object. Each of the two uploading lanes holds one object in
 *     memory
 * @param journalBytes the memory limit of the change journal
 */
public record ArchiveOptions(
    ObjectStore store, ArchiveKeys keys, Policy policy, int objectBytes, long journalBytes) {
  /**
   * The operator's choices.
   *
   * @param retentionMillis how long every revision stays restorable; 0 keeps all revisions
   * @param intervalMillis the time between uploads of deltas
   * @param mergeMillis the period that a merged delta of the lowest level spans; 0 merges nothing
   * @param acceptsKeyLoss whether to continue an archive whose key this member lacks
   */
  public record Policy(
      long retentionMillis, long intervalMillis, long mergeMillis, boolean acceptsKeyLoss) {
    /** The usual value of {@link #mergeMillis}. */
    public static final long MERGE_MILLIS = 30_000;
  }

  /** Returns options that limit the archiver's buffers to a sixteenth of {@code heapBytes}. */
  public static ArchiveOptions forHeap(
      long heapBytes, ObjectStore store, ArchiveKeys keys, Policy policy) {
    return new ArchiveOptions(
        store,
        keys,
        policy,
        (int) Math.min(heapBytes / 64, 16 << 20),
        Math.min(heapBytes / 32, 64 << 20));
  }
}
