// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;

/**
 * Remembers when this member applied its recent revisions, to the second. Entries of the log carry
 * no time. The clock deals in ages, so that members need not agree on the time of day.
 */
@ThreadSafe
public final class RevisionClock {
  /** Stands for a revision or an age that this member does not know. */
  public static final long UNKNOWN = -1;

  /** Only seconds with a write count, so this covers at least four and a half hours. */
  static final int SECONDS_MAX = 1 << 14;

  private static final long SECOND_MILLIS = 1000;

  private final TimeSource time;

  // A ring, guarded by this. Each element has the first revision and the start of one second.
  private final long[] revisions = new long[SECONDS_MAX];
  private final long[] startMillis = new long[SECONDS_MAX];
  private long count;
  private long newestRevision;
  private long knownSinceMillis;

  /** Starts at {@code revision}. The member must have replayed its log. */
  public RevisionClock(TimeSource time, long revision) {
    this.time = time;
    this.newestRevision = revision;
    this.knownSinceMillis = now();
  }

  public synchronized void reached(long revision) {
    if (revision <= newestRevision) {
      return;
    }
    long now = now();
    if (count == 0 || now - startMillis[slot(count - 1)] >= SECOND_MILLIS) {
      if (count >= SECONDS_MAX) {
        knownSinceMillis = startMillis[slot(count)] + SECOND_MILLIS;
      }
      revisions[slot(count)] = newestRevision + 1;
      startMillis[slot(count++)] = now;
    }
    newestRevision = revision;
  }

  /** A revision that was current {@code ageMillis} ago, or up to a second before that. */
  public synchronized long revisionAt(long ageMillis) {
    long then = now() - ageMillis;
    if (then < knownSinceMillis) {
      return UNKNOWN;
    }
    long unfinished = firstAbove(startMillis, then - SECOND_MILLIS);
    return unfinished == count ? newestRevision : revisions[slot(unfinished)] - 1;
  }

  /** The age of a revision, which may be up to a second too high. */
  public synchronized long ageMillis(long revision) {
    long second = firstAbove(revisions, revision) - 1;
    return second < oldest() || revision > newestRevision
        ? UNKNOWN
        : now() - startMillis[slot(second)];
  }

  private long firstAbove(long[] ring, long value) {
    long low = oldest();
    for (long high = count; low < high; ) {
      long middle = (low + high) >>> 1;
      if (ring[slot(middle)] > value) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private long oldest() {
    return Math.max(0, count - SECONDS_MAX);
  }

  private static int slot(long second) {
    return (int) (second % SECONDS_MAX);
  }

  private long now() {
    return Math.floorDiv(time.nanos(), 1_000_000);
  }
}
