// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Groups revisions into bursts, in bounded memory, so that a large change stands out from the
 * routine around it. A pause, a large request or a clear change of rate begins a burst. Revisions
 * may arrive in any order, but a border can blur unless they are {@linkplain #expect announced}.
 */
@OnLane("owner")
public final class Bursts {
  /** A revision with this many changes is a burst of its own, unless its neighbours equal it. */
  static final int LARGE = 8;

  private static final int GROUPS_MAX = 2048;

  /** A shorter pause does not show in the seconds of a {@link RevisionClock}. */
  static final long PAUSE_MILLIS = 1500;

  /** Where times are unknown, this many revisions count as a pause. */
  private static final long PAUSE_REVISIONS = 100;

  // A gap within a burst is unusual if it reaches this length and this multiple of the median.
  private static final long UNUSUAL_MILLIS_MIN = 250;
  private static final long UNUSUAL_FACTOR = 8;

  private static final Comparator<Gap> SHORTEST_FIRST =
      Comparator.comparingLong(Gap::millis).thenComparingLong(Gap::revisions);

  private static final class Group {
    final long first;
    Bytes key = Bytes.EMPTY;
    long last;
    long changes;
    long requests = 1;

    /** The changes of its largest revision. */
    long peak;

    /** The changes that do not support {@code key} in a majority vote among the directories. */
    long outvoted;

    Group(long revision) {
      this.first = revision;
      this.last = revision;
    }

    /** Keeps an example from the main directory, because the first key is often routine. */
    void voteWith(Group other) {
      long mine = changes - outvoted;
      long theirs = other.changes - other.outvoted;
      outvoted += other.outvoted;
      if (!directoryOf(key).equals(directoryOf(other.key))) {
        outvoted += 2 * Math.min(mine, theirs);
        key = theirs > mine ? other.key : key;
      }
    }

    private static Bytes directoryOf(Bytes key) {
      int end = key.length();
      while (end > 0 && key.byteAt(end - 1) != '/') {
        end--;
      }
      return key.slice(0, end);
    }
  }

  /**
   * The distance from a group to the one before it, in time and in revisions.
   *
   * @param contrast the size of the large revision that closing the gap would hide, or 0
   * @param weight the suddenness of the more sudden group
   */
  private record Gap(
      Group later, long millis, long revisions, long contrast, boolean changesRate, double weight) {
    boolean isWithinBurst() {
      return millis < PAUSE_MILLIS && contrast == 0 && !changesRate;
    }
  }

  private final LongUnaryOperator ageMillis;
  private final TreeMap<Long, Group> groups = new TreeMap<>();
  private final TreeSet<Long> borders = new TreeSet<>();

  /** Takes the age of each revision, which may be {@link RevisionClock#UNKNOWN}. */
  public Bursts(LongUnaryOperator ageMillis) {
    this.ageMillis = ageMillis;
  }

  /** Keeps the revisions before this one apart from the others. Call this before {@link #add}. */
  public void divideAt(long revision) {
    borders.add(revision);
  }

  /**
   * Prepares for changes that arrive out of order. Announce the large revisions, then all in order.
   */
  void expect(long revision, long changes) {
    Group group = groupOf(revision);
    group.peak = Math.max(group.peak, changes);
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
    // One loop of a client is one burst, even if that leaves rows unused.
    gaps().stream().filter(Gap::isWithinBurst).forEach(this::close);
    reduceTo(countMax, Comparator.comparingDouble(Gap::weight));
    return groups.reversed().values().stream().map(this::burst).toList();
  }

  /**
   * Like {@link #list}, but divides a single burst at the first and the last of its unusually long
   * gaps. They may enclose routine. An even burst stays whole.
   */
  public List<Changes.Burst> listParts(int countMax) {
    List<Gap> gaps = gaps();
    if (!gaps.isEmpty() && gaps.stream().allMatch(Gap::isWithinBurst)) {
      long median = gaps.stream().mapToLong(Gap::millis).sorted().toArray()[(gaps.size() - 1) / 2];
      long least = Math.max(UNUSUAL_MILLIS_MIN, UNUSUAL_FACTOR * median);
      List<Gap> unusual = gaps.stream().filter(gap -> gap.millis() >= least).toList();
      if (!unusual.isEmpty()) {
        divideAt(unusual.getFirst().later().first);
        divideAt(unusual.getLast().later().first);
      }
    }
    return list(countMax);
  }

  /** The time between two revisions with these ages, estimated if an age is unknown. */
  static long millisBetween(long from, long fromAge, long to, long toAge) {
    return fromAge == RevisionClock.UNKNOWN || toAge == RevisionClock.UNKNOWN
        ? (to - from) * (PAUSE_MILLIS / PAUSE_REVISIONS)
        : Math.max(0, fromAge - toAge);
  }

  private Changes.Burst burst(Group group) {
    return new Changes.Burst(
        group.first,
        group.last,
        ageMillis.applyAsLong(group.first),
        ageMillis.applyAsLong(group.last),
        group.changes,
        group.key);
  }

  private Group groupOf(long revision) {
    Map.Entry<Long, Group> around = groups.floorEntry(revision);
    if (around != null && revision <= around.getValue().last) {
      return around.getValue();
    }
    if (groups.size() < GROUPS_MAX) {
      return groups.computeIfAbsent(revision, Group::new);
    }
    reduceTo(
        GROUPS_MAX / 2, Comparator.comparingLong(Gap::contrast).thenComparing(Gap::changesRate));
    return groupOf(revision);
  }

  private void reduceTo(int count, Comparator<Gap> order) {
    gaps().stream()
        .sorted(order.thenComparing(SHORTEST_FIRST))
        .limit(Math.max(0, groups.size() - count))
        .forEach(this::close);
  }

  /** The gaps that may be closed. */
  private List<Gap> gaps() {
    List<Group> all = List.copyOf(groups.values());
    List<Changes.Burst> dated = all.stream().map(this::burst).toList();
    BitSet rateChanges = rateChanges(all, dated);
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < all.size(); i++) {
      Group earlier = all.get(i - 1);
      Group later = all.get(i);
      long peak = Math.max(earlier.peak, later.peak);
      if (Objects.equals(borders.floor(earlier.last), borders.floor(later.first))) {
        gaps.add(
            new Gap(
                later,
                pause(dated.get(i - 1), dated.get(i)),
                later.first - earlier.last,
                peak < LARGE || earlier.peak == later.peak ? 0 : peak,
                rateChanges.get(i),
                Math.max(dated.get(i - 1).suddenness(), dated.get(i).suddenness())));
      }
    }
    return gaps;
  }

  /** Returns the positions of the groups that begin a new rate. */
  private static BitSet rateChanges(List<Group> all, List<Changes.Burst> dated) {
    List<RateChanges.Intervals> series = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Group group = all.get(i);
      if (i > 0) {
        series.add(new RateChanges.Intervals(1, pause(dated.get(i - 1), dated.get(i)), i, i));
      }
      long inner = Math.max(group.requests, group.changes / Math.max(1, group.peak)) - 1;
      if (inner > 0) {
        series.add(new RateChanges.Intervals(inner, dated.get(i).millis() / inner, i, i + 1));
      }
    }
    return RateChanges.find(series);
  }

  /** Where the known times begin, the member has usually restarted. */
  private static long pause(Changes.Burst earlier, Changes.Burst later) {
    return earlier.lastAgeMillis() == RevisionClock.UNKNOWN
            && later.firstAgeMillis() != RevisionClock.UNKNOWN
        ? Long.MAX_VALUE
        : millisBetween(
            earlier.lastRevision(),
            earlier.lastAgeMillis(),
            later.firstRevision(),
            later.firstAgeMillis());
  }

  private void close(Gap gap) {
    Group later = gap.later();
    groups.remove(later.first);
    Group earlier = groups.lowerEntry(later.first).getValue();
    earlier.voteWith(later);
    earlier.last = later.last;
    earlier.changes += later.changes;
    earlier.requests += later.requests;
    earlier.peak = Math.max(earlier.peak, later.peak);
  }
}
