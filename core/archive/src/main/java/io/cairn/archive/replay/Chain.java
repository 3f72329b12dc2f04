// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The deltas to replay in order to get from one point towards a target point.
 *
 * @param end the target if the chain reaches it, otherwise the end of the last delta
 */
record Chain(List<Segment> deltas, Point end, boolean reachesTarget) {
  /** How many names after a missing delta are searched for a merged delta that replaces it. */
  private static final int SEARCHED_NAMES = 2 * Segment.MERGED_MAX;

  /**
   * Lists the deltas from {@code start} to {@code target}, and selects among the {@code usable}
   * ones.
   *
   * @param target the point to reach; an index of {@link Long#MAX_VALUE} selects the last state
   *     with the target's revision
   */
  static Chain plan(Timeline timeline, Point start, Point target, Predicate<Segment> usable)
      throws IOException {
    List<Segment> deltas = new ArrayList<>();
    var walk =
        new Predicate<Segment>() {
          Point end = start;
          int skipped;

          @Override
          public boolean test(Segment delta) {
            boolean whole = delta.to().isWithin(target);
            if (!delta.continues(end)
                || !usable.test(delta)
                || !(whole || delta.kind() == Segment.Kind.CHANGES)) {
              return ++skipped < SEARCHED_NAMES;
            }
            while (!deltas.isEmpty() && delta.covers(deltas.getLast())) {
              deltas.removeLast();
            }
            deltas.add(delta);
            skipped = 0;
            end = whole ? delta.to() : target;
            return end.index() != target.index();
          }
        };
    if (start.index() != target.index()) {
      timeline.listSegments(Segment.DELTAS, start.index() + 1, walk);
    }
    boolean reaches =
        target.index() == Long.MAX_VALUE
            ? walk.end.revision() == target.revision()
            : walk.end.equals(target);
    return new Chain(deltas, walk.end, reaches);
  }

  /** Returns the total content size of the deltas. */
  long bytes() {
    return deltas.stream().mapToLong(Segment::bytes).sum();
  }
}
