// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archiver;

import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.Timeline;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a timeline's expired objects. Every point in the retention period must stay restorable.
 * This class therefore keeps the last complete base backup taken before the period began, and all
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

  Retention(Timeline timeline) {
    this.timeline = timeline;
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
   * @param horizonMillis the beginning of the retention period
   */
  boolean deleteSome(List<Segment> bases, long horizonMillis) throws IOException {
    // Stop at the first base that is within the retention period. All later bases are kept even if
    // they look expired, because a member with a slow clock may have written them.
    int kept = (int) bases.stream().takeWhile(base -> base.millis() <= horizonMillis).count() - 1;
    while (kept >= 0 && !isComplete(bases.get(kept))) {
      kept--;
    }
    if (kept < 0) {
      return false;
    }
    for (Segment base : bases.subList(0, kept)) {
      delete(base);
    }
    if (deleteDeltas(bases.get(kept).to().index())) {
      return true;
    }
    long begunMillis =
        bases.stream().skip(kept).mapToLong(base -> base.id().begunMillis()).min().orElseThrow();
    return deleteBefore(Segment.PARTS, begunMillis - ORPHAN_MILLIS)
        || deleteBefore(Timeline.VERIFIED, Math.min(horizonMillis, timeline.verifiedMillis()));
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

  /**
   * Deletes the objects in {@code directory} whose names begin with a timestamp earlier than {@code
   * millis}.
   */
  private boolean deleteBefore(String directory, long millis) throws IOException {
    int limit = Scale.count(DELETIONS_MAX);
    String end = directory + Segment.timeText(millis);
    List<String> names = new ArrayList<>();
    timeline.list(
        directory, "", name -> name.compareTo(end) < 0 && names.add(name) && names.size() < limit);
    for (String name : names) {
      timeline.delete(name);
    }
    return names.size() == limit;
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
