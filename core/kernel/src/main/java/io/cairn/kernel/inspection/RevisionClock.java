// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;

/**
 * Remembers when this member applied its recent revisions. Entries of the log carry no time. The
 * clock deals in ages, so that members need not agree on the time of day.
 */
@ThreadSafe
public final class RevisionClock {
  /** Stands for a revision or an age that this member does not know. */
  public static final long UNKNOWN = -1;

  /** Only seconds with a write count, so this covers at least four and a half hours. */
  static final int TICKS_MAX = 1 << 14;

  static final long SECOND_MILLIS = 1000;

  /** The newest revisions have times of this precision, for at least five minutes. */
  static final long FINE_MILLIS = 20;

  private final TimeSource time;

  // Guarded by this.
  private final Ring seconds;
  private final Ring fine;
  private long newestRevision;

  /** Starts at {@code revision}. The member must have replayed its log. */
  public RevisionClock(TimeSource time, long revision) {
    this.time = time;
    this.newestRevision = revision;
    this.seconds = new Ring(SECOND_MILLIS, now());
    this.fine = new Ring(FINE_MILLIS, now());
  }

  public synchronized void reached(long revision) {
    if (revision > newestRevision) {
      long now = now();
      seconds.note(newestRevision + 1, now);
      fine.note(newestRevision + 1, now);
      newestRevision = revision;
    }
  }

  /** A revision that was current {@code ageMillis} ago, or up to one tick before that. */
  public synchronized long revisionAt(long ageMillis) {
    long then = now() - ageMillis;
    Ring ring = then < fine.knownSinceMillis ? seconds : fine;
    if (then < ring.knownSinceMillis) {
      return UNKNOWN;
    }
    long unfinished = ring.firstAbove(ring.startMillis, then - ring.tickMillis);
    return unfinished == ring.count ? newestRevision : ring.revisions[slot(unfinished)] - 1;
  }

  /** The age of a revision, which may be up to a second too high. */
  public synchronized long ageMillis(long revision) {
    Ring ring = fine.tickOf(revision) < fine.oldest() ? seconds : fine;
    long tick = ring.tickOf(revision);
    return tick < ring.oldest() || revision > newestRevision
        ? UNKNOWN
        : now() - ring.startMillis[slot(tick)];
  }

  /** Copies all that the clock knows. */
  public synchronized RevisionTimes times() {
    int coarse =
        (int) (seconds.tickOf(fine.revisions[slot(fine.oldest())] - 1) + 1 - seconds.oldest());
    long[] revisions = new long[coarse + (int) (fine.count - fine.oldest())];
    long[] ages = new long[revisions.length];
    long now = now();
    for (int i = 0; i < revisions.length; i++) {
      Ring ring = i < coarse ? seconds : fine;
      int slot = slot(ring.oldest() + (i < coarse ? i : i - coarse));
      revisions[i] = ring.revisions[slot];
      ages[i] = now - ring.startMillis[slot];
    }
    return new RevisionTimes(revisions, ages, coarse);
  }

  private static int slot(long tick) {
    return (int) (tick % TICKS_MAX);
  }

  private long now() {
    return Math.floorDiv(time.nanos(), 1_000_000);
  }

  /** The first revision and the start of each recent tick with a write. */
  private static final class Ring {
    final long tickMillis;
    final long[] revisions = new long[TICKS_MAX];
    final long[] startMillis = new long[TICKS_MAX];
    long count;
    long knownSinceMillis;

    Ring(long tickMillis, long now) {
      this.tickMillis = tickMillis;
      this.knownSinceMillis = now;
    }

    void note(long revision, long now) {
      if (count == 0 || now - startMillis[slot(count - 1)] >= tickMillis) {
        if (count >= TICKS_MAX) {
          knownSinceMillis = startMillis[slot(count)] + tickMillis;
        }
        revisions[slot(count)] = revision;
        startMillis[slot(count++)] = now;
      }
    }

    long tickOf(long revision) {
      return firstAbove(revisions, revision) - 1;
    }

    long firstAbove(long[] column, long value) {
      long low = oldest();
      for (long high = count; low < high; ) {
        long middle = (low + high) >>> 1;
        if (column[slot(middle)] > value) {
          high = middle;
        } else {
          low = middle + 1;
        }
      }
      return low;
    }

    long oldest() {
      return Math.max(0, count - TICKS_MAX);
    }
  }
}
