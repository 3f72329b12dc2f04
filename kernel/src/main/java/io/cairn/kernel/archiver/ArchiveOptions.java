// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archiver;

import io.cairn.kernel.archive.ArchiveKeys;
import io.cairn.spi.archive.ObjectStore;

/**
 * The configuration of the archiver.
 *
 * @param store the object store; the caller closes it after the archiver has stopped
 * @param retentionMillis how long every revision stays restorable; 0 keeps all objects
 * @param objectBytes the size of an object. Each of the two lanes holds one object in memory
 * @param journalBytes the memory limit of the change journal
 * @param newTimeline whether the cluster's history may differ from the archived one, for example
 *     after a new cluster was forced
 */
public record ArchiveOptions(
    ObjectStore store,
    ArchiveKeys keys,
    long retentionMillis,
    int objectBytes,
    long journalBytes,
    boolean newTimeline) {
  /** Returns options that limit the archiver's memory to a sixteenth of {@code heapBytes}. */
  public static ArchiveOptions forHeap(
      long heapBytes,
      ObjectStore store,
      ArchiveKeys keys,
      long retentionMillis,
      boolean newTimeline) {
    return new ArchiveOptions(
        store,
        keys,
        retentionMillis,
        (int) Math.min(heapBytes / 64, 16 << 20),
        Math.min(heapBytes / 32, 64 << 20),
        newTimeline);
  }
}
