// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Groups revisions that arrive in any order, in bounded memory. Whenever there are too many groups,
 * those with the shortest pause between them are joined.
 */
@OnLane("owner")
final class Bursts {
  private static final int GROUPS_MAX = 2048;

  /** A shorter pause does not show in the seconds of a {@link RevisionClock}. */
  private static final long PAUSE_MILLIS_MIN = 1500;

  private static final Comparator<Gap> SHORTEST_FIRST =
      Comparator.comparingLong(Gap::pauses).thenComparingLong(Gap::revisions);

  private static final class Group {
    final long first;
    final Bytes key;
    long last;
    long changes = 1;

    Group(long revision, Bytes key) {
      this.first = revision;
      this.last = revision;
      this.key = key;
    }
  }

  /** The distance from a group to the one before it, in time and in revisions. */
  private record Gap(Group later, long pauses, long revisions) {}

  private final RevisionClock clock;
  private final TreeMap<Long, Group> groups = new TreeMap<>();

  Bursts(RevisionClock clock) {
    this.clock = clock;
  }

  void add(long revision, Supplier<Bytes> key) {
    Map.Entry<Long, Group> around = groups.floorEntry(revision);
    if (around != null && revision <= around.getValue().last) {
      around.getValue().changes++;
      return;
    }
    groups.put(revision, new Group(revision, key.get()));
    if (groups.size() == GROUPS_MAX) {
      gaps().subList(0, GROUPS_MAX / 2).forEach(this::close);
    }
  }

  /** Returns at most {@code countMax} bursts, newest first. */
  List<Changes.Burst> list(int countMax) {
    if (groups.size() > countMax) {
      // Gaps that are alike are closed together, so that one loop of a client stays one burst.
      List<Gap> gaps = gaps();
      Gap longest = gaps.get(groups.size() - countMax - 1);
      for (Gap gap : gaps) {
        if (SHORTEST_FIRST.compare(gap, longest) <= 0) {
          close(gap);
        }
      }
    }
    return groups.reversed().values().stream()
        .map(group ->
            new Changes.Burst(
                group.first,
                group.last,
                clock.ageMillis(group.first),
                clock.ageMillis(group.last),
                group.changes,
                group.key))
        .toList();
  }

  private List<Gap> gaps() {
    List<Group> all = List.copyOf(groups.values());
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < all.size(); i++) {
      long from = all.get(i - 1).last;
      long to = all.get(i).first;
      long fromAge = clock.ageMillis(from);
      long toAge = clock.ageMillis(to);
      long pauses =
          toAge == RevisionClock.UNKNOWN
              ? 0
              : fromAge == RevisionClock.UNKNOWN
                  ? Long.MAX_VALUE
                  : (fromAge - toAge) / PAUSE_MILLIS_MIN;
      gaps.add(new Gap(all.get(i), pauses, to - from));
    }
    gaps.sort(SHORTEST_FIRST);
    return gaps;
  }

  private void close(Gap gap) {
    Group later = gap.later();
    groups.remove(later.first);
    Group earlier = groups.lowerEntry(later.first).getValue();
    earlier.last = later.last;
    earlier.changes += later.changes;
  }
}
