// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the revisions that changed any key in a range, by reading the history of each key. The
 * search gives up if the range has too many keys and records. The caller can then scan all
 * revisions instead.
 */
@OnLane("owner")
final class ChangedRevisions {
  private final PageSlab slab;
  private final long from;
  private final long to;
  private final int stepsMax;
  private int steps;
  private long[] found = new long[16];
  private int count;

  ChangedRevisions(PageSlab slab, long from, long to, int stepsMax) {
    this.slab = slab;
    this.from = from;
    this.to = to;
    this.stepsMax = stepsMax;
  }

  /**
   * Returns the revisions in ascending order, without duplicates; null if there are too many keys
   * and records.
   */
  long @Nullable [] of(IndexCursor keys) {
    while (keys.nextRow()) {
      if (++steps > stepsMax || !addChanges(keys)) {
        return null;
      }
    }
    Arrays.sort(found, 0, count);
    int distinct = 0;
    for (int i = 0; i < count; i++) {
      if (distinct == 0 || found[i] != found[distinct - 1]) {
        found[distinct++] = found[i];
      }
    }
    return Arrays.copyOf(found, distinct);
  }

  private boolean addChanges(IndexCursor key) {
    long newest = key.newestChange();
    if (newest < from) {
      return true;
    }
    if (newest <= to) {
      add(newest);
    }
    DeletedPut put = key.deletedPut();
    if (put != null && put.record().modRevision() >= from && put.record().modRevision() <= to) {
      add(put.record().modRevision());
      return ++steps <= stepsMax;
    }
    int id = HistoryPages.seek(slab, key.history(), to);
    while (id != 0 && HistoryPages.main(slab, id) >= from) {
      if (++steps > stepsMax) {
        return false;
      }
      add(HistoryPages.main(slab, id));
      id = HistoryPages.link(slab, id);
    }
    return true;
  }

  private void add(long revision) {
    if (count == found.length) {
      found = Arrays.copyOf(found, 2 * count);
    }
    found[count++] = revision;
  }
}
