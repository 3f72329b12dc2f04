// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.kernel.inspection.RevisionTimes;
import io.cairn.spi.environment.OnLane;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;

/**
 * The ages of the changes in a history. A member knows them beforehand; an archive tells them after
 * each change.
 */
@OnLane("caller")
public final class HistoryTimes {
  private static final int TIMES_MAX = 1 << 18;

  /** Older times are kept only to the second. */
  private static final int FINE_MAX = 1 << 15;

  private final RevisionTimes ofMember;
  private final long nowMillis = System.currentTimeMillis();

  /** Each time, by the first revision with a change that it applies to. */
  private final NavigableMap<Long, Long> told = new TreeMap<>();

  private final Queue<Long> fine = new ArrayDeque<>();
  private long firstUndated;

  public HistoryTimes(RevisionTimes ofMember) {
    this.ofMember = ofMember;
  }

  /** The moment to which the ages refer. */
  public Instant now() {
    return Instant.ofEpochMilli(nowMillis);
  }

  public void changed(long revision) {
    firstUndated = firstUndated == 0 ? revision : firstUndated;
  }

  public void reached(long millis) {
    if (firstUndated == 0) {
      return;
    }
    if (!told.isEmpty() && told.lastEntry().getValue() / 1000 == millis / 1000) {
      fine.add(firstUndated);
    }
    told.put(firstUndated, millis);
    firstUndated = 0;
    if (fine.size() > FINE_MAX) {
      told.remove(fine.remove());
    }
    if (told.size() > TIMES_MAX) {
      told.pollFirstEntry();
    }
  }

  /** Whether the member's memory of times begins between two revisions, as after its start. */
  boolean beginsBetween(long earlier, long later) {
    return ofMember.ageMillis(earlier) == RevisionClock.UNKNOWN
        && ofMember.ageMillis(later) != RevisionClock.UNKNOWN;
  }

  public long ageMillis(long revision) {
    var time = told.floorEntry(revision);
    return time == null ? ofMember.ageMillis(revision) : Math.max(0, nowMillis - time.getValue());
  }
}
