// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The time during which a cluster is known to have run, as far as its timeline is retained.
 *
 * @param firstMillis the time of the oldest base or delta
 * @param lastMillis the time of the newest base, delta or sighting
 */
public record Lifetime(Timeline timeline, long firstMillis, long lastMillis) {
  /**
   * Returns the timeline that was written last, followed by those that were still written after it
   * began. A cluster that has run alongside another is not its successor: either may be a drill.
   */
  public static List<Lifetime> listNewest(List<Timeline> timelines) throws IOException {
    List<Lifetime> all = new ArrayList<>();
    for (Timeline timeline : timelines) {
      all.add(of(timeline));
    }
    all.sort(Comparator.comparingLong(Lifetime::lastMillis).reversed());
    return all.stream().filter(each -> each.lastMillis >= all.getFirst().firstMillis).toList();
  }

  private static Lifetime of(Timeline timeline) throws IOException {
    long last =
        Math.max(
            timeline.findNewest().map(Segment::millis).orElse(0L),
            timeline.findSighting().map(Timeline.Sighting::millis).orElse(0L));
    long first =
        Stream.concat(timeline.listBases().stream(), timeline.listDeltas(0, 1).stream())
            .map(Segment::millis)
            .reduce(last, Math::min);
    return new Lifetime(timeline, first, last);
  }

  @Override
  public String toString() {
    return "%s (from %s to %s)"
        .formatted(
            timeline.name(), Instant.ofEpochMilli(firstMillis), Instant.ofEpochMilli(lastMillis));
  }
}
