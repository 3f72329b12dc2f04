// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.archive.DamagedObjectException;
import io.cairn.kernel.archive.Point;
import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.SegmentWriter;
import io.cairn.kernel.archive.Timeline;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Uploads bases and deletes expired objects, so that the archive stays restorable, quick to
 * restore, and bounded in size.
 *
 * <p>Decisions are based only on a listing of the archive, so this class also notices objects that
 * have disappeared. The archive needs a complete base that uses the current encryption key. An
 * unbroken chain of deltas must lead from that base to the newest delta. If no base qualifies, a
 * new one is uploaded. A new base is also uploaded if it would be much quicker to restore than the
 * deltas. Finally, a base is replaced when it reaches an age limit, provided that the store has
 * changed since the base was taken.
 */
@OnLane("archive-base")
final class BaseKeeper {
  private static final long SURVEY_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long FIRST_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long BASE_AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  /**
   * The fixed cost of one request to the object store, in bytes. A request's overhead is assumed to
   * take as long as downloading this many bytes.
   */
  private static final long REQUEST_BYTES = 128 << 10;

  /**
   * The lowest threshold for the deltas' restore cost, in bytes. A new base is uploaded when the
   * cost exceeds both this value and twice the size of the current base.
   */
  private static final long COST_MIN = 1L << 30;

  private final ArchiveSources sources;
  private final ArchiveOptions options;
  private final Timeline timeline;
  private final ArchiveStatus status;
  private final Lane lane;
  private final Rng rng;
  private final Worker worker;
  private final Retention retention;

  private @Nullable BaseUpload upload;

  BaseKeeper(
      ArchiveSources sources,
      ArchiveOptions options,
      Timeline timeline,
      ArchiveStatus status,
      Lane lane,
      Rng rng) {
    this.sources = sources;
    this.options = options;
    this.timeline = timeline;
    this.status = status;
    this.lane = lane;
    this.rng = rng;
    this.worker = new Worker(sources, lane, status, ArchiveStatus.Activity.BASE);
    this.retention = new Retention(timeline);
  }

  /** The cost of restoring a delta, in bytes. */
  static long costOf(Segment delta) {
    return delta.bytes() + Scale.bytes(REQUEST_BYTES);
  }

  /**
   * Returns how often {@link #wake} should be called: each time that new deltas add this many bytes
   * to the {@linkplain #costOf cost of a restore}.
   */
  static long costBetweenSurveys() {
    return Scale.bytes(COST_MIN) / 4;
  }

  /**
   * Starts deleting expired objects. Deletion cannot wait for the first {@link #wake}, which
   * follows the upload of a delta: if the object store is full, no upload succeeds until space is
   * freed. Any thread may call this method.
   */
  void start() {
    lane.execute(() -> worker.after(FIRST_EXPIRY_NANOS, this::expireOnly));
  }

  /** Schedules a check of whether a new base is needed. Any thread may call it. */
  void wake() {
    lane.execute(() -> {
      if (upload == null) {
        worker.after(0, this::survey);
      }
    });
  }

  /**
   * Stops this keeper. Any thread may call this method. A later retention pass deletes the parts of
   * an unfinished base.
   */
  void end() {
    worker.end();
    lane.execute(() -> {
      if (upload != null) {
        upload.close();
      }
    });
  }

  private void expireOnly() throws IOException {
    worker.after(expire(listBases()) ? 0 : Scale.nanos(SURVEY_NANOS), this::expireOnly);
  }

  private List<Segment> listBases() throws IOException {
    List<Segment> bases = new ArrayList<>();
    timeline.listSegments(Segment.BASES, 0, bases::add);
    return bases;
  }

  private void survey() throws IOException {
    Point head = status.head();
    List<Segment> bases = listBases();
    status.verified(timeline.verifiedMillis());
    // The list is sorted by name, which puts the newest base last even if two bases have the same
    // index.
    Optional<String> reason =
        bases.isEmpty()
            ? Optional.of("the timeline has no base")
            : findReason(bases.getLast(), head);
    // Delete expired objects before uploading a new base, because the base may need the space.
    boolean hasMoreExpired = expire(bases);
    if (reason.isPresent()) {
      beginBase(reason.get());
      return;
    }
    worker.succeeded();
    worker.after(hasMoreExpired ? 0 : Scale.nanos(SURVEY_NANOS), this::survey);
  }

  /** Returns the reason why a new base must replace {@code base}, if there is one. */
  private Optional<String> findReason(Segment base, Point head) throws IOException {
    var chain =
        new Predicate<Segment>() {
          Point end = base.to();
          long cost;

          @Override
          public boolean test(Segment delta) {
            if (delta.continues(end)) {
              end = delta.to();
              cost += costOf(delta);
            }
            return true;
          }
        };
    timeline.listSegments(Segment.DELTAS, base.to().index(), chain);
    if (chain.end.index() < head.index() || !retention.isComplete(base)) {
      status.unbased();
      return Optional.of("the base is incomplete, or the deltas after the base have a gap");
    }
    status.based(base, head);
    try {
      var _ =
          new Timeline(timeline.store(), timeline.name(), timeline.keys().withoutOlderKeys())
              .read(base.name());
    } catch (DamagedObjectException e) {
      return Optional.of("the newest base cannot be read with the current key");
    }
    if (chain.cost > Math.max(Scale.bytes(COST_MIN), 2 * base.bytes())) {
      return Optional.of("the deltas are larger than the newest base");
    }
    long ageMillisMax =
        options.retentionMillis() == 0
            ? BASE_AGE_MILLIS_MAX
            : Math.min(options.retentionMillis(), BASE_AGE_MILLIS_MAX);
    return chain.cost > 0 && sources.wallMillis() - base.millis() > ageMillisMax
        ? Optional.of("the newest base is old")
        : Optional.empty();
  }

  private void beginBase(String reason) throws IOException {
    sources.context().log().info("uploading a base to the archive", field("reason", reason));
    BaseUpload begun =
        new BaseUpload(sources, new SegmentWriter(timeline, options.objectBytes(), rng));
    upload = begun;
    // Flush first, so that the engine contains everything up to the point where the deltas start.
    // Otherwise there would be a gap between the base and the deltas.
    Worker.Step step = () -> continueBase(begun);
    worker.when(sources.flushed().flush(), step, step);
  }

  private void continueBase(BaseUpload running) {
    Segment base;
    try {
      base = running.step();
    } catch (IOException | StorageException e) {
      if (e instanceof IOException && running.mayRetry()) {
        worker.failed(e, () -> continueBase(running));
      } else {
        running.abandon(e);
        upload = null;
        worker.failed(e, this::survey);
      }
      return;
    }
    if (base == null) {
      worker.after(0, () -> continueBase(running));
      return;
    }
    upload = null;
    status.uploaded(base);
    sources
        .context()
        .log()
        .info(
            "uploaded a base to the archive",
            field("revision", base.to().revision()),
            field("bytes", base.bytes()));
    worker.after(0, this::survey);
  }

  /**
   * Deletes a batch of expired objects, and returns whether more may remain. After a failure, the
   * next check of the archive tries again.
   */
  private boolean expire(List<Segment> bases) {
    if (options.retentionMillis() == 0) {
      return false;
    }
    try {
      boolean more = retention.deleteSome(bases, sources.wallMillis() - options.retentionMillis());
      status.succeeded(ArchiveStatus.Activity.RETENTION);
      return more;
    } catch (IOException e) {
      status.failed(ArchiveStatus.Activity.RETENTION, e);
      return false;
    }
  }
}
