// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.Timeline;
import io.cairn.kernel.ArchiveSources;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks on a follower that the leader's uploads arrive in the archive that this member sees. They
 * do not if each machine has its own directory, or if the leader cannot upload.
 *
 * <p>An archive that has fallen behind looks whole. So the member marks it with a revision that the
 * cluster has reached, and the tools refuse to take its end for the newest state. A marker loses
 * its effect when that revision is archived. A former leader therefore need not wait, and marks the
 * first revision that it leaves to its successor.
 */
@OnLane("archive-base")
final class UploadCheck {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ArchiveSources sources;
  private final ArchiveOptions options;
  private final Worker worker;

  /** The last revision that this member archived as the leader, or 0 if the next one is marked. */
  private long leftRevision;

  UploadCheck(
      ArchiveSources sources,
      ArchiveOptions options,
      ArchiveStatus status,
      Lane lane,
      long leftRevision) {
    this.sources = sources;
    this.options = options;
    this.worker = new Worker(sources, lane, status, ArchiveStatus.Activity.CHECK);
    this.leftRevision = leftRevision;
    lane.execute(() -> worker.run(this::begin));
  }

  @OnLane("any")
  void end() {
    worker.end();
  }

  private void begin() {
    ArchivePosition expected = ArchivePosition.read(sources, options);
    long dueNanos =
        sources.nanos()
            + TimeUnit.MILLISECONDS.toNanos(
                ArchiveStatus.HEALTHY_LAG_MILLIS_MAX + options.policy().intervalMillis());
    worker.after(0, () -> await(expected, dueNanos));
  }

  private void await(ArchivePosition expected, long dueNanos) throws IOException {
    if (leftRevision != 0 && sources.state().revision() > leftRevision) {
      ArchivePosition now = ArchivePosition.read(sources, options);
      if (now.point().revision() > leftRevision) {
        var _ = isArchivedOrMark(now);
        leftRevision = 0;
        worker.succeeded();
      }
    }
    long leftNanos = dueNanos - sources.nanos();
    if (leftNanos > 0) {
      worker.after(leftRevision == 0 ? leftNanos : POLL_NANOS, () -> await(expected, dueNanos));
      return;
    }
    Timeline timeline = expected.timeline();
    if (ArchivePosition.read(sources, options).timeline().equals(timeline)
        && !isArchivedOrMark(expected)) {
      throw new IOException(
          "timeline %s lacks revision %d".formatted(timeline.name(), expected.point().revision()));
    }
    worker.succeeded();
    begin();
  }

  private boolean isArchivedOrMark(ArchivePosition position) throws IOException {
    Timeline timeline = position.timeline();
    long revision = position.point().revision();
    if (position.id() == 0 || !timeline.listDeltas(position.point().index(), 1).isEmpty()) {
      return true;
    }
    // Where the timeline is missing, nothing can be restored, and the volume may not be mounted.
    Optional<Long> archived = timeline.findNewest().map(newest -> newest.to().revision());
    if (archived.isEmpty() || archived.get() >= revision) {
      return archived.isPresent();
    }
    if (timeline.findSighting().filter(seen -> seen.revision() > archived.get()).isEmpty()) {
      timeline.mark(new Timeline.Sighting(revision, sources.wallMillis()));
    }
    return false;
  }
}
