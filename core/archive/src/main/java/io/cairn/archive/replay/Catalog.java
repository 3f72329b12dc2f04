// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A summary of a timeline, made from the names of its objects. Its memory does not depend on the
 * number of deltas.
 */
public final class Catalog {
  private static final int FOREIGN_MAX = 100;

  /**
   * Consecutive revisions that can be restored.
   *
   * @param firstMillis the time of the first revision
   * @param lastMillis the time of the last revision
   */
  public record Range(long firstRevision, long firstMillis, long lastRevision, long lastMillis) {}

  private final List<Range> ranges = new ArrayList<>();
  private final List<String> foreign = new ArrayList<>();
  private final Map<Segment.Kind, Long> counts = new EnumMap<>(Segment.Kind.class);
  private long bytes;
  private long newestRevision;
  private long reachedIndex = -1;

  private Catalog() {}

  /** Lists the bases and deltas of {@code timeline}. */
  public static Catalog list(Timeline timeline) throws IOException {
    Catalog catalog = new Catalog();
    Deque<Segment> bases = new ArrayDeque<>();
    catalog.visit(timeline, Segment.BASES, bases::add);
    catalog.visit(
        timeline,
        Segment.DELTAS,
        delta -> {
          while (!bases.isEmpty() && bases.getFirst().to().index() <= delta.to().index()) {
            catalog.add(bases.removeFirst());
          }
          catalog.add(delta);
        });
    bases.forEach(catalog::add);
    return catalog;
  }

  /** Returns the ranges of restorable revisions in order, assuming that no object is damaged. */
  public List<Range> ranges() {
    return List.copyOf(ranges);
  }

  /** The first objects among the bases and deltas whose names do not follow Cairn's format. */
  public List<String> foreign() {
    return List.copyOf(foreign);
  }

  /** The number of segments of the given kinds. */
  public long count(Segment.Kind... kinds) {
    return Stream.of(kinds).mapToLong(kind -> counts.getOrDefault(kind, 0L)).sum();
  }

  /** The size of all content before compression. */
  public long bytes() {
    return bytes;
  }

  /** The revision at which the last segment ends, or 0 if there is none. */
  public long newestRevision() {
    return newestRevision;
  }

  private void visit(Timeline timeline, String directory, Consumer<Segment> sink)
      throws IOException {
    timeline.list(
        directory,
        "",
        name -> {
          Optional<Segment> segment = Segment.parse(name);
          segment.ifPresent(sink);
          if (segment.isEmpty() && foreign.size() < FOREIGN_MAX) {
            foreign.add(timeline.path(name));
          }
          return true;
        });
  }

  private void add(Segment segment) {
    long revision = segment.to().revision();
    counts.merge(segment.kind(), 1L, Long::sum);
    bytes += segment.bytes();
    newestRevision = revision;
    if (segment.kind() != Segment.Kind.BASE && segment.from().index() > reachedIndex) {
      return;
    }
    reachedIndex = segment.to().index();
    Range range = new Range(revision, segment.millis(), revision, segment.millis());
    long covered = segment.kind() == Segment.Kind.CHANGES ? segment.from().revision() : revision;
    // A CHANGES delta can be replayed in part, so its intermediate revisions are restorable
    // too. Merge its revisions with any earlier range that overlaps or touches them.
    while (!ranges.isEmpty()
        && ranges.getLast().lastRevision() + 1 >= Math.min(covered + 1, range.firstRevision())) {
      Range earlier = ranges.removeLast();
      long lastMillis =
          earlier.lastRevision() == revision
              ? Math.max(earlier.lastMillis(), range.lastMillis())
              : range.lastMillis();
      range = new Range(earlier.firstRevision(), earlier.firstMillis(), revision, lastMillis);
    }
    ranges.add(range);
  }
}
