// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * The objects of a timeline that a reader cannot use. The leader deletes expired and merged
 * segments at any time, so a missing object counts as damage only if a new listing confirms it.
 */
@OnLane("caller")
final class Damage {
  private static final int PAGE_DELTAS = 16_000;

  /** The check of all objects ends after this many problems, as with a wrong key. */
  private static final int PROBLEMS_MAX = 1000;

  private final Timeline timeline;

  /** Maps the name of each damaged object to a description of the damage. */
  private final SequencedMap<String, String> problems = new LinkedHashMap<>();

  private final Set<Segment> damaged = new LinkedHashSet<>();

  Damage(Timeline timeline) {
    this.timeline = timeline;
  }

  List<String> problems() {
    return List.copyOf(problems.values());
  }

  boolean isUsable(Segment segment) {
    return !damaged.contains(segment);
  }

  /** Records a failure to read one of {@code segments}, or a merged delta that has replaced one. */
  void add(DamagedObjectException failure, List<Segment> segments) throws IOException {
    String name = failure.object().substring(timeline.path("").length());
    Segment segment =
        Segment.parse(name)
            .or(() ->
                segments.stream()
                    .filter(each -> name.startsWith(each.id().directory()))
                    .findFirst())
            .orElseThrow(() -> failure);
    if (timeline.isListed(segment)) {
      confirm(failure, segment);
    }
  }

  /** Reads all bases and the deltas up to {@code lastIndex}, and looks for missing deltas. */
  void checkAll(long lastIndex, Executor downloads, LongConsumer progress) throws IOException {
    List<Segment> bases = timeline.listBases();
    check(bases, downloads, progress);
    long end = bases.isEmpty() ? Long.MAX_VALUE : bases.getFirst().to().index();
    for (long index = 0; index <= lastIndex && problems.size() < PROBLEMS_MAX; ) {
      List<Segment> page = timeline.listDeltas(index, Scale.count(PAGE_DELTAS));
      if (page.isEmpty()) {
        return;
      }
      check(page, downloads, progress);
      for (Segment delta : page) {
        if (delta.from().index() > end) {
          checkGap(end, delta);
        }
        end = Math.max(end, delta.to().index());
      }
      index = page.getLast().to().index() + 1;
    }
  }

  /**
   * Records the predecessor of {@code delta} as missing, if no delta continues at {@code index}.
   */
  void checkGap(long index, Segment delta) throws IOException {
    boolean merged =
        timeline.listDeltas(index + 1, 2 * Segment.MERGED_MAX).stream()
            .anyMatch(other -> other.from().index() <= index);
    if (merged || timeline.listBases().stream().allMatch(base -> base.to().index() > index)) {
      return;
    }
    try {
      if (ItemStream.first(timeline, delta, 0) instanceof Item.Previous(String name)) {
        describe(
            new DamagedObjectException(
                timeline.path(name), "is missing, and no merged delta replaces it"));
      }
    } catch (DamagedObjectException e) {
      add(e, List.of(delta));
    }
  }

  private void check(List<Segment> segments, Executor downloads, LongConsumer progress)
      throws IOException {
    List<ItemStream.Name> names = ItemStream.objects(segments);
    ItemStream objects = new ItemStream(timeline, downloads, names, progress);
    Map<Segment, DamagedObjectException> suspects = new LinkedHashMap<>();
    for (ItemStream.Name name : names) {
      try {
        var _ = objects.nextObject();
      } catch (DamagedObjectException e) {
        suspects.putIfAbsent(name.segment(), e);
      }
    }
    if (suspects.isEmpty()) {
      return;
    }
    timeline.listSegments(
        segments.getFirst().kind() == Segment.Kind.BASE ? Segment.BASES : Segment.DELTAS,
        segments.getFirst().to().index(),
        listed -> {
          DamagedObjectException failure = suspects.get(listed);
          if (failure != null) {
            confirm(failure, listed);
          }
          return listed.to().index() <= segments.getLast().to().index()
              && problems.size() < PROBLEMS_MAX;
        });
  }

  private void confirm(DamagedObjectException failure, Segment segment) {
    damaged.add(segment);
    describe(failure);
  }

  private void describe(DamagedObjectException failure) {
    problems.put(failure.object(), String.valueOf(failure.getMessage()));
  }
}
