// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Response;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.environment.OnLane;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures how long the other members have been silent, by this member's clock.
 *
 * <p>Silence is counted only while this member can reach the journal, because an outage of the
 * database silences all members.
 */
@OnLane("journal")
final class Attendance {
  private record Sighting(long beat, long held, long sinceNanos) {}

  private final long gapNanos;

  // Maps each member ID to that member's last observed activity. The journal lane writes the map.
  // Any thread may read it, because a stale value only delays a decision.
  private final Map<Long, Sighting> members = new ConcurrentHashMap<>();
  private volatile long observedNanos;

  /**
   * A member that is silent for {@code gapNanos} counts as absent. If this member cannot reach the
   * journal for that long, it measures every member's silence from zero again.
   */
  Attendance(long gapNanos) {
    this.gapNanos = gapNanos;
  }

  void observe(List<Response.Presence> present, Configuration configuration, long nowNanos) {
    if (nowNanos - observedNanos > gapNanos) {
      members.replaceAll((_, was) -> new Sighting(was.beat, was.held, nowNanos));
    }
    Set<Long> known = new HashSet<>(configuration.voters());
    known.addAll(configuration.learners());
    for (long member : known) {
      members.computeIfAbsent(member, _ -> new Sighting(0, 0, nowNanos));
    }
    for (Response.Presence now : present) {
      known.add(now.member());
      Sighting was = members.get(now.member());
      if (was == null || was.beat != now.beat()) {
        members.put(now.member(), new Sighting(now.beat(), now.held(), nowNanos));
      }
    }
    members.keySet().retainAll(known);
    observedNanos = nowNanos;
  }

  @OnLane("any")
  long silentNanos(long member) {
    long observed = observedNanos;
    Sighting last = members.get(member);
    return last == null ? 0 : Math.max(0, observed - last.sinceNanos);
  }

  /** Returns the last log index that the member has received, or 0 if that index is unknown. */
  @OnLane("any")
  long held(long member) {
    Sighting last = members.get(member);
    return last == null ? 0 : last.held;
  }

  /** Whether any recently active member still needs entries up to {@code index}. */
  boolean isNeeded(long index) {
    return members.keySet().stream()
        .anyMatch(member -> held(member) < index && silentNanos(member) <= gapNanos);
  }
}
