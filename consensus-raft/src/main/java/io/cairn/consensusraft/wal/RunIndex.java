// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.internal.Scale;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A sparse index that locates entries in the segment files. It divides the log into runs of
 * consecutive entries and stores the position of each run's first batch. To find an entry, a reader
 * scans from the start of the entry's run.
 */
final class RunIndex {
  // The index stores one position for about this many bytes of log. One position per batch would
  // make the index too large, because a single busy client produces many small batches. One
  // position per segment would make reads slow.
  private static final int RUN_BYTES = 128 << 10;

  /**
   * The consecutive entries from index {@code first} to index {@code last}. The first entry is in
   * the batch at {@code position}.
   */
  static final class Run {
    final Position position;
    final long first;
    long last;
    private boolean closed;

    Run(Position position, long first) {
      this.position = position;
      this.first = first;
      this.last = first - 1;
    }
  }

  private final Deque<Run> runs = new ArrayDeque<>();

  /**
   * Records an entry that is stored in the batch at {@code batch}. The entry replaces all entries
   * from {@code index} on.
   */
  void add(Position batch, long index) {
    Run last = runs.peekLast();
    if (last != null && index <= last.last) {
      truncateFrom(index);
      last = null;
    }
    if (last == null
        || last.closed
        || last.position.sequence() != batch.sequence()
        || batch.offset() - last.position.offset() > Scale.bytes(RUN_BYTES)) {
      last = new Run(batch, index);
      runs.addLast(last);
    }
    last.last = index;
  }

  private void truncateFrom(long index) {
    while (!runs.isEmpty() && runs.getLast().first >= index) {
      runs.removeLast();
    }
    Run last = runs.peekLast();
    if (last != null && last.last >= index) {
      // The entries from index onward have been replaced. Remove them from the run, and close the
      // run to further entries.
      last.last = index - 1;
      last.closed = true;
    }
  }

  void clear() {
    runs.clear();
  }

  /** The first index, or {@code none} if there are no entries. */
  long first(long none) {
    return runs.isEmpty() ? none : runs.getFirst().first;
  }

  /** The last index, or {@code none} if there are no entries. */
  long last(long none) {
    return runs.isEmpty() ? none : runs.getLast().last;
  }

  /** Returns the run of entries that contains {@code index}, followed by all later runs. */
  List<Run> from(long index) {
    List<Run> result = new ArrayList<>();
    for (Run run : runs) {
      if (run.last >= index) {
        result.add(run);
      }
    }
    return result;
  }

  /**
   * Returns the index of the first entry in segment {@code sequence} or a later segment. If there
   * is no such entry, the result is the last index plus 1.
   */
  long firstFrom(long sequence) {
    for (Run run : runs) {
      if (run.position.sequence() >= sequence) {
        return run.first;
      }
    }
    return last(0) + 1;
  }

  void removeBefore(long sequence) {
    runs.removeIf(run -> run.position.sequence() < sequence);
  }
}
