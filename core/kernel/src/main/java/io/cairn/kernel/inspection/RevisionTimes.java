// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;

/** What a {@link RevisionClock} knew at one moment. Tools receive its fields as JSON. */
@ThreadSafe
public final class RevisionTimes {
  public static final RevisionTimes NONE = new RevisionTimes(new long[0], new long[0], 0);

  // The first revision of each tick, ascending, and its age.
  private final long[] revisions;
  private final long[] ageMillis;

  /** This many ticks at the beginning are seconds. At least one finer tick follows them. */
  private final int coarse;

  RevisionTimes(long[] revisions, long[] ageMillis, int coarse) {
    this.revisions = revisions;
    this.ageMillis = ageMillis;
    this.coarse = coarse;
  }

  /** Estimates the age of a revision, or returns {@link RevisionClock#UNKNOWN}. */
  public long ageMillis(long revision) {
    int found = Arrays.binarySearch(revisions, revision);
    int tick = found < 0 ? -found - 2 : found;
    if (tick < 0) {
      return RevisionClock.UNKNOWN;
    }
    if (tick >= coarse) {
      return ageMillis[tick];
    }
    // Without interpolation, a steady load would look like one burst in each second.
    long millis = Math.min(RevisionClock.SECOND_MILLIS, ageMillis[tick] - ageMillis[tick + 1]);
    return ageMillis[tick]
        - millis * (revision - revisions[tick]) / (revisions[tick + 1] - revisions[tick]);
  }
}
