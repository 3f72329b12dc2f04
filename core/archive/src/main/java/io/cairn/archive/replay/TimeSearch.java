// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.Item;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state that a cluster had at a given time.
 *
 * <p>A state lasts from the time of its point until the time of the next point, unless an {@link
 * Item.LastedUntil} item says otherwise. A time is answered only if it falls into the period of
 * exactly one state. Periods can overlap only if the timeline has {@linkplain Timeline#REWINDS
 * rewinds}. Otherwise the search begins at the last base before the time, and ends at the first
 * delta after it.
 */
@OnLane("caller")
final class TimeSearch {
  /** An archived time that is this far ahead of the reader's clock comes from a wrong clock. */
  private static final long FUTURE_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private record Stamp(Point point, long millis) {
    static Stamp of(Segment segment) {
      return new Stamp(segment.to(), segment.millis());
    }

    @Override
    public String toString() {
      return "revision " + point.revision() + " at " + Instant.ofEpochMilli(millis);
    }
  }

  /** A segment that may contain the time, and the end of the segment before it. */
  private record Candidate(@Nullable Stamp before, Segment segment) {}

  private final Timeline timeline;
  private final long millis;
  private final long plausibleMillisMax;
  private final List<Candidate> candidates = new ArrayList<>();
  private final List<Stamp> matches = new ArrayList<>();

  /** The end of the last segment that was listed. */
  private @Nullable Stamp last;

  private @Nullable Segment examined;
  private String refusal = "it has no state of that time";

  TimeSearch(Timeline timeline, long millis, long nowMillis) {
    this.timeline = timeline;
    this.millis = millis;
    this.plausibleMillisMax = Math.max(millis, nowMillis) + FUTURE_MILLIS;
  }

  Point find() throws IOException {
    List<Segment> bases = timeline.listBases();
    NavigableSet<Long> rewinds = timeline.listRewinds();
    int earlier =
        rewinds.isEmpty()
            ? (int) bases.stream().takeWhile(base -> base.millis() <= millis).count()
            : 0;
    // The first delta after a base may end after the time. Its predecessor is then needed too.
    do {
      earlier--;
      collect(earlier < 0 ? 0 : bases.get(earlier).to().index(), bases, rewinds);
    } while (earlier >= 0 && !candidates.isEmpty() && candidates.getFirst().before() == null);
    for (Candidate candidate : candidates) {
      examined = candidate.segment();
      examine(candidate.before(), candidate.segment(), bases);
    }
    if (last != null && last.millis() <= millis) {
      matches.add(last);
    }
    if (matches.size() > 1) {
      throw new ArchiveException(
          "the time %s is ambiguous, because a leader's clock was set back: it selects %s and %s; select a revision instead"
              .formatted(Instant.ofEpochMilli(millis), matches.getFirst(), matches.getLast()));
    }
    if (matches.isEmpty()) {
      throw new ArchiveException(
          "the timeline %s does not cover the time %s: %s"
              .formatted(timeline.name(), Instant.ofEpochMilli(millis), refusal));
    }
    return matches.getFirst().point();
  }

  /** The segment that {@link #find} was reading when it failed. */
  Segment examined() {
    return Objects.requireNonNull(examined);
  }

  private void collect(long index, List<Segment> bases, NavigableSet<Long> rewinds)
      throws IOException {
    candidates.clear();
    last = null;
    timeline.listSegments(Segment.DELTAS, index, delta -> visit(delta, rewinds));
    // Deltas have more precise times, so a base counts only if it is newer than all deltas.
    for (Segment base : bases) {
      if (base.to().index() >= index && !visit(base, rewinds)) {
        return;
      }
    }
  }

  /** Returns false once no further segment can contain the time. */
  private boolean visit(Segment segment, NavigableSet<Long> rewinds) {
    if (rewinds.isEmpty() && !candidates.isEmpty()) {
      return false;
    }
    long lastIndex = last == null ? -1 : last.point().index();
    if (segment.to().index() > lastIndex) {
      if ((millis < segment.millis() && (last == null || last.millis() <= millis))
          || !rewinds.subSet(lastIndex, false, segment.to().index(), true).isEmpty()) {
        candidates.add(new Candidate(last, segment));
      }
      last = Stamp.of(segment);
    }
    return true;
  }

  private void examine(@Nullable Stamp before, Segment segment, List<Segment> bases)
      throws IOException {
    if (segment.kind() != Segment.Kind.CHANGES) {
      acrossGap(before, Stamp.of(segment));
    } else if (before != null && before.point().index() >= segment.from().index()) {
      read(before, true, segment);
    } else {
      // The preceding delta has expired or is missing. A base at the same point can stand for it.
      Optional<Stamp> base =
          bases.stream()
              .filter(each -> each.to().equals(segment.from()))
              .findFirst()
              .map(Stamp::of);
      read(base.orElse(before), base.isPresent(), segment);
    }
  }

  /**
   * Examines the points of {@code delta} after {@code start}, which {@code adjoins} the delta or
   * precedes a gap.
   */
  private void read(@Nullable Stamp start, boolean adjoins, Segment delta) throws IOException {
    var walk =
        new Consumer<Item>() {
          @Nullable Stamp before = start;
          boolean connected = adjoins;
          OptionalLong until = OptionalLong.empty();

          @Override
          public void accept(Item item) {
            if (item instanceof Item.LastedUntil lasted) {
              until = OptionalLong.of(lasted.millis());
            } else if (item instanceof Item.Reached reached) {
              if (before == null || reached.point().index() > before.point().index()) {
                reach(new Stamp(reached.point(), reached.millis()));
              }
              until = OptionalLong.empty();
            }
          }

          private void reach(Stamp next) {
            if (before != null && connected) {
              between(before, until, next);
            } else {
              acrossGap(before, next);
            }
            before = next;
            connected = true;
          }
        };
    for (int number = 0; number <= delta.parts(); number++) {
      timeline.readItems(delta, number, walk);
    }
  }

  private void between(Stamp before, OptionalLong until, Stamp next) {
    if (millis < before.millis()) {
      return;
    }
    if (millis < until.orElse(next.millis() <= plausibleMillisMax ? next.millis() : 0)) {
      matches.add(before);
    } else if (millis < next.millis()) {
      refusal =
          "the times of the changes between %s and %s are unknown, because the leader applied them late or its clock was wrong; select a revision instead"
              .formatted(before, next);
    }
  }

  private void acrossGap(@Nullable Stamp before, Stamp next) {
    if (millis >= next.millis()) {
      return;
    }
    if (before == null) {
      refusal = "it begins with " + next + "; 'cairnutl archive list' shows any older timeline";
    } else if (before.point().revision() == next.point().revision()) {
      between(before, OptionalLong.empty(), next);
    } else if (before.millis() <= millis) {
      refusal = "it has a gap between " + before + " and " + next;
    }
  }
}
