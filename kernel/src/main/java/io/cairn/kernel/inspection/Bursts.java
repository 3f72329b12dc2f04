// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Groups revisions into bursts, in bounded memory, so that a large change stands out from the
 * routine around it. Revisions may arrive in any order if the large ones are {@linkplain #expect
 * announced}.
 */
@OnLane("owner")
public final class Bursts {
  /** A revision with this many changes is a burst of its own, unless its neighbours equal it. */
  static final int LARGE = 8;

  private static final int GROUPS_MAX = 2048;

  /** A shorter pause does not show in the seconds of a {@link RevisionClock}. */
  private static final long PAUSE_MILLIS_MIN = 1500;

  /** Where times are unknown, this many revisions count as a pause. */
  private static final long PAUSE_REVISIONS = 100;

  private static final Comparator<Gap> SHORTEST_FIRST =
      Comparator.comparingLong(Gap::pauses).thenComparingLong(Gap::revisions);

  private static final class Group {
    final long first;
    Bytes key = Bytes.EMPTY;
    long last;
    long changes;

    /** The changes of its largest revision. */
    long peak;

    Group(long revision) {
      this.first = revision;
      this.last = revision;
    }

    /** One large request weighs more than as many changes in small ones. */
    long weight() {
      return changes * peak;
    }
  }

  /**
   * The distance from a group to the one before it, in time and in revisions.
   *
   * @param contrast the size of the large revision that closing the gap would hide, or 0
   * @param weight that of the heavier group
   */
  private record Gap(Group later, long pauses, long revisions, long contrast, long weight) {}

  private final LongUnaryOperator ageMillis;
  private final TreeMap<Long, Group> groups = new TreeMap<>();

  /** Takes the age of each revision, which may be {@link RevisionClock#UNKNOWN}. */
  public Bursts(LongUnaryOperator ageMillis) {
    this.ageMillis = ageMillis;
  }

  /** Keeps a revision apart until its changes arrive. Call this before {@link #add}. */
  void expect(long revision, long changes) {
    groups.computeIfAbsent(revision, Group::new).peak = changes;
  }

  public void add(long revision, Supplier<Bytes> key) {
    Group group = groupOf(revision);
    if (group.key.isEmpty()) {
      group.key = key.get();
    }
    group.changes++;
    if (group.first == group.last) {
      group.peak = Math.max(group.peak, group.changes);
    }
  }

  /** Returns at most {@code countMax} bursts, newest first. */
  public List<Changes.Burst> list(int countMax) {
    if (groups.size() > countMax) {
      // One loop of a client is one burst, even if that leaves rows unused.
      gaps().stream().filter(gap -> gap.pauses() == 0 && gap.contrast() == 0).forEach(this::close);
      reduceTo(countMax, Comparator.comparingLong(Gap::weight));
    }
    return groups.reversed().values().stream()
        .map(group ->
            new Changes.Burst(
                group.first,
                group.last,
                ageMillis.applyAsLong(group.first),
                ageMillis.applyAsLong(group.last),
                group.changes,
                group.key))
        .toList();
  }

  private Group groupOf(long revision) {
    Map.Entry<Long, Group> around = groups.floorEntry(revision);
    if (around != null && revision <= around.getValue().last) {
      return around.getValue();
    }
    if (groups.size() < GROUPS_MAX) {
      return groups.computeIfAbsent(revision, Group::new);
    }
    reduceTo(GROUPS_MAX / 2, Comparator.comparingLong(Gap::contrast));
    return groupOf(revision);
  }

  private void reduceTo(int count, Comparator<Gap> order) {
    gaps().stream()
        .sorted(order.thenComparing(SHORTEST_FIRST))
        .limit(Math.max(0, groups.size() - count))
        .forEach(this::close);
  }

  private List<Gap> gaps() {
    List<Group> all = List.copyOf(groups.values());
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < all.size(); i++) {
      Group earlier = all.get(i - 1);
      Group later = all.get(i);
      long peak = Math.max(earlier.peak, later.peak);
      gaps.add(
          new Gap(
              later,
              pauses(earlier.last, later.first),
              later.first - earlier.last,
              peak < LARGE || earlier.peak == later.peak ? 0 : peak,
              Math.max(earlier.weight(), later.weight())));
    }
    return gaps;
  }

  private long pauses(long from, long to) {
    long fromAge = ageMillis.applyAsLong(from);
    long toAge = ageMillis.applyAsLong(to);
    if (toAge == RevisionClock.UNKNOWN) {
      return (to - from) / PAUSE_REVISIONS;
    }
    return fromAge == RevisionClock.UNKNOWN ? Long.MAX_VALUE : (fromAge - toAge) / PAUSE_MILLIS_MIN;
  }

  private void close(Gap gap) {
    Group later = gap.later();
    groups.remove(later.first);
    Group earlier = groups.lowerEntry(later.first).getValue();
    earlier.last = later.last;
    earlier.changes += later.changes;
    earlier.peak = Math.max(earlier.peak, later.peak);
  }
}
