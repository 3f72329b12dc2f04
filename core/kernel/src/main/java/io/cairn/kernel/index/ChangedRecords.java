// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static io.cairn.kernel.records.RevisionKey.ORDER;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the oldest changes of the keys in a range, by reading the history of each key. The search
 * gives up if the range has too many keys and records. The caller can then scan all revisions
 * instead.
 */
@OnLane("owner")
final class ChangedRecords {
  private final PageSlab slab;
  private final RevisionCodes codes;
  private final RevisionKey from;
  private final long to;
  private final int limit;
  private final PriorityQueue<RevisionKey> newestFirst = new PriorityQueue<>(ORDER.reversed());
  private long stepsLeft;

  ChangedRecords(
      PageSlab slab, RevisionCodes codes, RevisionKey from, long to, int limit, long stepsMax) {
    this.slab = slab;
    this.codes = codes;
    this.from = new RevisionKey(codes.code(from.main()), from.sub(), from.tombstone());
    this.to = codes.code(to);
    this.limit = limit;
    this.stepsLeft = stepsMax;
  }

  /** Returns the records in ascending order; null if there are too many keys and records. */
  @Nullable List<RevisionKey> of(IndexCursor keys) {
    while (stepsLeft >= 0 && keys.nextRow()) {
      stepsLeft--;
      if (keys.newestChange() >= from.main()) {
        addChanges(keys);
      }
    }
    return stepsLeft < 0 ? null : newestFirst.stream().sorted(ORDER).map(this::decode).toList();
  }

  private RevisionKey decode(RevisionKey coded) {
    return new RevisionKey(codes.revision(coded.main()), coded.sub(), coded.tombstone());
  }

  private void addChanges(IndexCursor key) {
    add(key.newestRecord());
    DeletedPut put = key.deletedPut();
    if (put != null) {
      add(new RevisionKey(put.record().modRevision(), put.record().sub(), false));
    }
    int id = HistoryPages.seek(slab, key.history(), lastWanted());
    while (id != 0 && HistoryPages.main(slab, id) >= from.main() && --stepsLeft >= 0) {
      add(
          new RevisionKey(
              HistoryPages.main(slab, id),
              HistoryPages.sub(slab, id),
              HistoryPages.version(slab, id) == 0));
      id = HistoryPages.link(slab, id);
    }
  }

  private void add(RevisionKey record) {
    if (record.main() <= lastWanted() && ORDER.compare(record, from) >= 0) {
      newestFirst.add(record);
      if (newestFirst.size() > limit) {
        newestFirst.remove();
      }
    }
  }

  private long lastWanted() {
    return newestFirst.size() < limit ? to : newestFirst.element().main();
  }
}
