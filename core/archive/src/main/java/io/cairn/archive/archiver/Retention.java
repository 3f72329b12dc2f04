// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a timeline's expired objects. Every point in the retention period must stay restorable.
 * This class therefore keeps the last readable base backup taken before the period began, and all
 * later objects.
 */
@OnLane("archive-base")
final class Retention {
  private static final int DELETIONS_MAX = 2000;

  /**
   * The grace period before an orphaned part is deleted. A part is orphaned if its segment has no
   * final object. The part's upload must have started at least this long before the upload of the
   * oldest retained base backup. This margin allows for slow uploads and for clock skew between
   * members.
   */
  private static final long ORPHAN_MILLIS = TimeUnit.DAYS.toMillis(1);

  private final Timeline timeline;
  private final RetentionClock clock;
  private final EventLog log;

  /** Whether each base that has been read was intact. */
  private final Map<Segment, Boolean> readable = new LinkedHashMap<>();

  Retention(Timeline timeline, RetentionClock clock, EventLog log) {
    this.timeline = timeline.withKeys(timeline.keys().withUnencrypted());
    this.clock = clock;
    this.log = log;
  }

  /** Whether all parts of {@code segment} exist. */
  boolean isComplete(Segment segment) throws IOException {
    int[] found = {0};
    timeline.list(
        segment.id().directory(),
        "",
        name -> {
          found[0] += name.equals(segment.id().partName(found[0])) ? 1 : 0;
          return true;
        });
    return found[0] >= segment.parts();
  }

  /**
   * Deletes a batch of expired objects, and returns whether more may remain.
   *
   * @param bases all bases, sorted by index
   */
  boolean deleteSome(List<Segment> bases) throws IOException {
    readable.keySet().retainAll(bases);
    int kept = clock.lastExpired(bases);
    while (kept > 0 && !isReadable(bases.get(kept))) {
      kept--;
    }
    if (kept < 0) {
      return false;
    }
    for (Segment base : bases.subList(0, kept)) {
      delete(base);
    }
    long index = bases.get(kept).to().index();
    if (deleteDeltas(index)) {
      return true;
    }
    long begunMillis =
        bases.stream().skip(kept).mapToLong(base -> base.id().begunMillis()).min().orElseThrow();
    long verifiedMillis = Math.min(clock.horizonMillis(), timeline.verifiedMillis());
    return deleteAll(listOrphans(begunMillis - ORPHAN_MILLIS))
        || deleteAll(listBefore(Timeline.VERIFIED, Segment.timeText(verifiedMillis)))
        || deleteAll(listBefore(Timeline.REWINDS, Segment.indexText(index)))
        || deleteAll(
            listBefore(Timeline.SIGHTINGS, Segment.indexText(bases.get(kept).to().revision())));
  }

  /** Reads a base once, because the older objects are the only way around damage in it. */
  private boolean isReadable(Segment base) throws IOException {
    if (!readable.containsKey(base)) {
      try {
        for (int number = 0; number <= base.parts(); number++) {
          var _ = timeline.read(base, number);
        }
        readable.put(base, true);
      } catch (DamagedObjectException e) {
        readable.put(base, false);
        log.warn(
            "keeping expired objects of the archive, because the base that replaces them is"
                + " unreadable",
            field("error", String.valueOf(e.getMessage())));
      }
    }
    return readable.getOrDefault(base, false);
  }

  /** Lists old parts that no delta needs. Their age alone may come from a wrong clock. */
  private List<String> listOrphans(long begunMillis) throws IOException {
    List<String> parts = listBefore(Segment.PARTS, Segment.timeText(begunMillis));
    if (!parts.isEmpty()) {
      timeline.listSegments(
          Segment.DELTAS,
          0,
          delta -> {
            if (delta.parts() > 0 && delta.id().begunMillis() < begunMillis) {
              parts.removeIf(part -> part.startsWith(delta.id().directory()));
            }
            return !parts.isEmpty();
          });
    }
    return parts;
  }

  /** Deletes deltas that end before {@code index}, except for the newest delta of the timeline. */
  private boolean deleteDeltas(long index) throws IOException {
    int limit = Scale.count(DELETIONS_MAX);
    List<Segment> deltas = new ArrayList<>();
    timeline.listSegments(
        Segment.DELTAS,
        0,
        delta -> deltas.add(delta) && delta.to().index() < index && deltas.size() <= limit);
    for (Segment delta : deltas.subList(0, Math.max(0, deltas.size() - 1))) {
      delete(delta);
    }
    return deltas.size() > limit;
  }

  /** Lists a batch of the objects in {@code directory} whose names sort before {@code bound}. */
  private List<String> listBefore(String directory, String bound) throws IOException {
    int limit = Scale.count(DELETIONS_MAX);
    String end = directory + bound;
    List<String> names = new ArrayList<>();
    timeline.list(
        directory, "", name -> name.compareTo(end) < 0 && names.add(name) && names.size() < limit);
    return names;
  }

  /** Deletes a batch of objects, and returns whether the batch was full. */
  private boolean deleteAll(List<String> names) throws IOException {
    for (String name : names) {
      timeline.delete(name);
    }
    return names.size() == Scale.count(DELETIONS_MAX);
  }

  /**
   * Deletes a segment. Readers find a segment by its final object. That object is deleted first, so
   * that a reader never finds a partly deleted segment.
   */
  private void delete(Segment segment) throws IOException {
    for (int number = segment.parts(); number >= 0; number--) {
      timeline.delete(segment.objectName(number));
    }
  }
}
