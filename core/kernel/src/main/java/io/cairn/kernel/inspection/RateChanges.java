// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds where the rate of a series of requests changes clearly.
 *
 * <p>Viterbi's algorithm gives each interval between two requests a level on a logarithmic scale.
 * An interval costs the square of its distance from its level, and a change of level has a fixed
 * cost. So jitter does not change the level, but a few intervals of a very different length do.
 */
final class RateChanges {
  /** Each level has intervals about 1.4 times as long as the one below. The last has pauses. */
  private static final double STEP = 0.35;

  private static final int LEVELS = 13;

  /** A factor of four. */
  private static final int CLEAR_LEVELS = 4;

  /** About seven times the variance that requests at random times have on this scale. */
  private static final double CHANGE_COST = 12;

  /** Fewer intervals, such as those of a client that stalls, have no rate of their own. */
  private static final int INTERVALS_MIN = 3;

  /** A loop may be slower for this long, for example while it warms up. */
  private static final long SLOWDOWN_MILLIS_MAX = 5000;

  /**
   * Consecutive intervals, and their mean length. {@code start} and {@code end} number the nearest
   * places where the series can be cut.
   */
  record Intervals(long count, long millis, int start, int end) {}

  /** A stretch of one level. The count leaves out pauses. */
  private record Run(int level, long count, long millis, int start, int end) {}

  private RateChanges() {}

  /** Returns the places to cut. A request between two rates goes with the higher one. */
  static BitSet find(List<Intervals> series) {
    List<Run> runs = runs(series);
    BitSet changes = new BitSet();
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      if (run.count() >= INTERVALS_MIN && !isSlowdown(runs, i)) {
        if (speedsUp(runs.subList(0, i + 1).reversed())) {
          changes.set(run.start());
        }
        if (speedsUp(runs.subList(i, runs.size()))) {
          changes.set(run.end());
        }
      }
    }
    return changes;
  }

  /**
   * Whether a run is a short part of a burst: each neighbour has a higher rate, or a clearly lower
   * one.
   */
  private static boolean isSlowdown(List<Run> runs, int at) {
    return at > 0
        && at < runs.size() - 1
        && runs.get(at).millis() < SLOWDOWN_MILLIS_MAX
        && IntStream.of(at - 1, at + 1)
            .mapToObj(runs::get)
            .allMatch(other -> {
              int slower = other.level() - runs.get(at).level();
              return slower < 0 ? other.count() >= INTERVALS_MIN : slower >= CLEAR_LEVELS;
            });
  }

  /** Whether the rate rises clearly after the first run, in one step or in several. */
  private static boolean speedsUp(List<Run> runs) {
    int last = 0;
    while (last + 1 < runs.size() && runs.get(last + 1).level() < runs.get(last).level()) {
      last++;
    }
    return runs.getFirst().level() - runs.get(last).level() >= CLEAR_LEVELS;
  }

  private static List<Run> runs(List<Intervals> series) {
    int[] levels = levels(series);
    List<Run> runs = new ArrayList<>();
    for (int start = 0, end = 0; start < levels.length; start = end) {
      long count = 0;
      long millis = 0;
      for (; end < levels.length && levels[end] == levels[start]; end++) {
        Intervals next = series.get(end);
        count += next.millis() < Bursts.PAUSE_MILLIS ? next.count() : 0;
        millis += next.count() * Math.min(next.millis(), SLOWDOWN_MILLIS_MAX);
      }
      runs.add(
          new Run(
              levels[start], count, millis, series.get(start).start(), series.get(end - 1).end()));
    }
    return runs;
  }

  private static int[] levels(List<Intervals> series) {
    double[] costs = new double[LEVELS];
    int[][] previous = new int[series.size()][LEVELS];
    int best = 0;
    for (int i = 0; i < series.size(); i++) {
      Intervals next = series.get(i);
      double length =
          Math.log1p(
              (double) Math.min(next.millis(), Bursts.PAUSE_MILLIS) / RevisionClock.FINE_MILLIS);
      double changed = costs[best] + CHANGE_COST;
      for (int level = 0; level < LEVELS; level++) {
        double distance = length - level * STEP;
        previous[i][level] = costs[level] <= changed ? level : best;
        costs[level] = Math.min(costs[level], changed) + distance * distance * next.count();
      }
      for (int level = 0; level < LEVELS; level++) {
        best = costs[level] < costs[best] ? level : best;
      }
    }
    int[] levels = new int[series.size()];
    for (int i = levels.length - 1; i >= 0; i--) {
      levels[i] = best;
      best = previous[i][best];
    }
    return levels;
  }
}
