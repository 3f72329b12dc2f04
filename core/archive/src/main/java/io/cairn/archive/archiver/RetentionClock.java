// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.Segment;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides which bases have expired, without trusting any single reading of a clock. A clock that is
 * a year ahead for a moment would otherwise delete the whole retention period.
 */
@OnLane("archive-base")
final class RetentionClock {
  private static final long STEP_MILLIS_MIN = TimeUnit.MINUTES.toMillis(1);

  /**
   * A cluster that changes uploads a base at least daily. A longer pause may be an error of a
   * clock, so it counts only as far as this member has been running.
   */
  private static final long PAUSE_MILLIS_MAX = TimeUnit.HOURS.toMillis(25);

  private final TimeSource time;
  private final long retentionMillis;
  private final long startNanos;

  /** The trusted difference between the wall clock and the uptime. */
  private long offsetMillis;

  /** The uptime since which the wall clock has disagreed, or -1. */
  private long steppedMillis = -1;

  RetentionClock(TimeSource time, long retentionMillis) {
    this.time = time;
    this.retentionMillis = retentionMillis;
    this.startNanos = time.nanos();
    this.offsetMillis = time.wallMillis();
  }

  /**
   * The beginning of the retention period. A forward step of the clock is ignored for one retention
   * period, after which everything from before the step has expired by either clock.
   */
  long horizonMillis() {
    long uptime = uptimeMillis();
    long wall = time.wallMillis();
    if (Math.abs(wall - uptime - offsetMillis) < STEP_MILLIS_MIN) {
      steppedMillis = -1;
    } else if (steppedMillis < 0) {
      steppedMillis = uptime;
    } else if (uptime - steppedMillis > retentionMillis) {
      offsetMillis = wall - uptime;
      steppedMillis = -1;
    }
    return Math.min(wall, offsetMillis + uptime) - retentionMillis;
  }

  /** Returns the position of the last base from before the retention period, or -1. */
  int lastExpired(List<Segment> bases) {
    long now = horizonMillis() + retentionMillis;
    // A base is ignored if its time is in the future, or before that of an earlier base.
    List<Segment> plausible = new ArrayList<>();
    for (Segment base : bases) {
      if (base.millis() <= now
          && (plausible.isEmpty() || plausible.getLast().millis() <= base.millis())) {
        plausible.add(base);
      }
    }
    long age = 0;
    long later = now;
    for (Segment base : plausible.reversed()) {
      age += Math.min(later - base.millis(), Math.max(PAUSE_MILLIS_MAX, uptimeMillis()));
      later = base.millis();
      if (age >= retentionMillis) {
        return bases.indexOf(base);
      }
    }
    return -1;
  }

  private long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(time.nanos() - startNanos);
  }
}
