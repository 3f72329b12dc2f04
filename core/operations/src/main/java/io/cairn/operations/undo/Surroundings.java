// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.kernel.inspection.RevisionClock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The changes in and around the selected revisions, oldest first. No rule can tell where an
 * accident begins, so the operator must see both edges.
 *
 * @param cutAt the revision at which the history begins, if that is shortly before the selection;
 *     otherwise 0
 * @param farBefore the number of changes that were read, but are too early for {@code before}
 * @param farAfter likewise, the number of those too late for {@code after}
 */
public record Surroundings(
    Span selection,
    List<Burst> before,
    List<Burst> selected,
    List<Burst> after,
    long cutAt,
    long farBefore,
    long farAfter) {
  /** The selection with the row before it. */
  public Optional<Span> earlier() {
    return before.isEmpty()
        ? Optional.empty()
        : Optional.of(new Span(before.getLast().firstRevision(), selection.last()));
  }

  /** The selection with the row after it. */
  public Optional<Span> later() {
    return after.isEmpty()
        ? Optional.empty()
        : Optional.of(new Span(selection.first(), after.getFirst().lastRevision()));
  }

  /** The most sudden part of the selection. */
  public Optional<Burst> core() {
    return selected.size() < 2
        ? Optional.empty()
        : selected.stream().max(Comparator.comparingDouble(Burst::suddenness));
  }

  /** Whether the selection has several requests whose rates are unknown. */
  public boolean lacksTimes() {
    return selection.first() < selection.last()
        && selected.stream().anyMatch(row -> row.firstAgeMillis() == RevisionClock.UNKNOWN);
  }

  /** Estimates how many selected changes are routine, from the lower rate on the two sides. */
  public long routineInside() {
    if (selected.isEmpty()
        || before.isEmpty()
        || after.isEmpty()
        || before.getFirst().firstAgeMillis() == RevisionClock.UNKNOWN) {
      return 0;
    }
    long begin = selected.getFirst().firstAgeMillis();
    long end = selected.getLast().lastAgeMillis();
    double perMilli =
        Math.min(
            count(before) / (before.getFirst().firstAgeMillis() - begin + 1.0),
            count(after) / (end - after.getLast().lastAgeMillis() + 1.0));
    return Math.min(count(selected), Math.round(perMilli * (begin - end)));
  }

  public static long count(List<Burst> rows) {
    return rows.stream().mapToLong(Burst::changes).sum();
  }
}
