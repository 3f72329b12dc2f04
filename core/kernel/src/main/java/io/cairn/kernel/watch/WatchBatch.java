// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * The events for a watcher in a range of revisions.
 *
 * @param runs the events to send; empty if no event matches the watcher
 * @param revision the revision of the last event
 * @param next the first revision that has not been searched completely
 * @param nextSub how many changes of that revision have been searched
 * @param fragment whether the response continues in a further fragment
 * @param compactedAt the compact revision if it lies above the first revision to be read, else 0
 */
record WatchBatch(
    List<Bytes> runs, long revision, long next, int nextSub, boolean fragment, long compactedAt) {

  /**
   * Returns an empty batch, which reports that there are no events before revision {@code next}.
   */
  static WatchBatch nothing(long next) {
    return new WatchBatch(List.of(), 0, next, 0, false, 0);
  }

  /** Returns a batch reporting that the watcher's next revision has been compacted. */
  static WatchBatch compacted(long compactRevision) {
    return new WatchBatch(List.of(), 0, 0, 0, false, compactRevision);
  }

  /** Returns the total size of the events, in bytes. */
  long bytes() {
    long sum = 0;
    for (Bytes run : runs) {
      sum += run.length();
    }
    return sum;
  }
}
