// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.replay;

import io.cairn.kernel.archive.Point;
import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The list of objects in an archive timeline. The catalog determines from the object names alone
 * which revisions can be restored.
 */
public final class Catalog {
  /**
   * Consecutive revisions that can be restored.
   *
   * @param firstMillis the time of the first revision
   * @param lastMillis the time of the last revision
   */
  public record Range(long firstRevision, long firstMillis, long lastRevision, long lastMillis) {}

  /** All segments, sorted by end index. A base precedes deltas with the same end index. */
  private final List<Segment> segments;

  private final List<String> foreign;

  private Catalog(List<Segment> segments, List<String> foreign) {
    this.segments = segments;
    this.foreign = foreign;
  }

  /** Lists the bases and deltas of {@code timeline}. */
  public static Catalog list(Timeline timeline) throws IOException {
    List<Segment> segments = new ArrayList<>();
    List<String> foreign = new ArrayList<>();
    for (String directory : List.of(Segment.BASES, Segment.DELTAS)) {
      timeline.list(
          directory,
          "",
          name -> {
            Segment.parse(name)
                .ifPresentOrElse(segments::add, () -> foreign.add(timeline.path(name)));
            return true;
          });
    }
    segments.sort(Comparator.comparingLong(segment -> segment.to().index()));
    return new Catalog(List.copyOf(segments), List.copyOf(foreign));
  }

  /** Returns all bases and deltas, sorted by the log index at which they end. */
  public List<Segment> segments() {
    return segments;
  }

  /**
   * The objects in the base and delta directories that do not follow Cairn's naming format. These
   * objects are ignored.
   */
  public List<String> foreign() {
    return foreign;
  }

  /** Returns the ranges of restorable revisions in order, assuming that no object is damaged. */
  public List<Range> ranges() {
    List<Range> ranges = new ArrayList<>();
    long reachedIndex = -1;
    for (Segment segment : segments) {
      if (segment.kind() == Segment.Kind.BASE || segment.from().index() <= reachedIndex) {
        reachedIndex = segment.to().index();
        long revision = segment.to().revision();
        Range range = new Range(revision, segment.millis(), revision, segment.millis());
        long covered =
            segment.kind() == Segment.Kind.CHANGES ? segment.from().revision() : revision;
        // A CHANGES delta can be replayed in part, so its intermediate revisions are restorable
        // too. Merge its revisions with any earlier range that overlaps or touches them.
        while (!ranges.isEmpty()
            && ranges.getLast().lastRevision() + 1
                >= Math.min(covered + 1, range.firstRevision())) {
          Range earlier = ranges.removeLast();
          range =
              new Range(
                  earlier.firstRevision(),
                  earlier.firstMillis(),
                  revision,
                  Math.max(earlier.lastMillis(), range.lastMillis()));
        }
        ranges.add(range);
      }
    }
    return ranges;
  }

  /** Returns a copy of this catalog without the segments that match {@code unusable}. */
  Catalog without(Predicate<Segment> unusable) {
    return new Catalog(segments.stream().filter(unusable.negate()).toList(), foreign);
  }

  /**
   * Selects the newest base before {@code target}, and the deltas that lead from that base towards
   * the target. Starting from an older base would not get further, because the same later deltas
   * would be needed.
   *
   * @param target the point to reach; an index of {@link Long#MAX_VALUE} selects the last state
   *     with the target's revision
   * @return nothing if there is no base before the target
   */
  Optional<Chain> plan(Point target) {
    return segments.reversed().stream()
        .filter(segment -> segment.kind() == Segment.Kind.BASE && segment.to().isWithin(target))
        .findFirst()
        .map(base -> plan(base, target));
  }

  private Chain plan(Segment base, Point target) {
    List<Segment> chain = new ArrayList<>(List.of(base));
    Point end = base.to();
    for (Segment delta : segments) {
      if (end.index() == target.index() || !delta.continues(end)) {
        continue;
      }
      if (delta.to().isWithin(target)) {
        chain.add(delta);
        end = delta.to();
      } else if (delta.kind() == Segment.Kind.CHANGES) {
        chain.add(delta);
        return new Chain(chain, target, true);
      }
    }
    boolean reaches =
        target.index() == Long.MAX_VALUE ? end.revision() == target.revision() : end.equals(target);
    return new Chain(chain, end, reaches);
  }
}
