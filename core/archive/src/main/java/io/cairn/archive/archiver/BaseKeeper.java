// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.SegmentWriter;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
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
 * changed since the base was taken. If an upload does not mend the archive, the next one waits for
 * a growing time.
 */
@OnLane("archive-base")
final class BaseKeeper implements Merger.Bases {
  private static final long SURVEY_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long FIRST_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REPEAT_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long REPEAT_NANOS_MAX = TimeUnit.MINUTES.toNanos(30);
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
  private final Merger merger;

  private @Nullable BaseUpload upload;

  /** The pause after the last upload, or 0 if a survey has since found the archive in order. */
  private long repeatNanos;

  private long uploadedNanos;

  /** The result of the last upload, or null if it failed. */
  private @Nullable Segment uploaded;

  /** Whether the loss of objects would be news, because the last survey found none missing. */
  private boolean wasComplete = true;

  /** Whether a survey has seen a base in this term. */
  private boolean hadBase;

  /** The end of the newest delta that is known to be unreadable. */
  private long unreadableIndex;

  private List<String> knownTimelines;

  BaseKeeper(
      ArchiveSources sources,
      ArchiveOptions options,
      Timeline timeline,
      ArchiveStatus status,
      RetentionClock clock,
      Lane lane,
      Rng rng) {
    this.sources = sources;
    this.options = options;
    this.timeline = timeline;
    this.knownTimelines = List.of(timeline.name());
    this.status = status;
    this.lane = lane;
    this.rng = rng;
    this.worker = new Worker(sources, lane, status, ArchiveStatus.Activity.BASE);
    this.retention = new Retention(timeline, clock, sources.log());
    this.merger =
        new Merger(
            sources,
            options,
            timeline,
            new Worker(sources, lane, status, ArchiveStatus.Activity.MERGE),
            rng,
            this);
  }

  /** The cost of restoring a delta, in bytes. */
  static long costOf(Segment delta) {
    return delta.bytes() + Scale.bytes(REQUEST_BYTES);
  }

  /**
   * Returns how often the need for a base should be checked: each time that new deltas add this
   * many bytes to the {@linkplain #costOf cost of a restore}.
   */
  static long costBetweenSurveys() {
    return Scale.bytes(COST_MIN) / 4;
  }

  /**
   * Starts merging deltas and deleting expired objects. Deletion cannot wait for the first {@link
   * #wake}, which follows the upload of a delta: if the object store is full, no upload succeeds
   * until space is freed.
   */
  @OnLane("any")
  void start() {
    lane.execute(() -> worker.after(FIRST_EXPIRY_NANOS, this::expireOnly));
    lane.execute(merger::resumeLater);
  }

  @OnLane("any")
  Timeline timeline() {
    return timeline;
  }

  /** Reports the newest delta. */
  @OnLane("any")
  void deltasReached(Segment head, boolean mayNeedBase) {
    merger.deltasReached(head);
    if (mayNeedBase) {
      wake();
    }
  }

  @Override
  public boolean isUploading() {
    return upload != null;
  }

  @Override
  public void cannotRead(Segment delta) {
    unreadableIndex = delta.to().index();
    wake();
  }

  /** Schedules a check of whether a new base is needed. */
  @OnLane("any")
  private void wake() {
    lane.execute(() -> {
      if (upload == null) {
        worker.after(0, this::survey);
      }
    });
  }

  /** Stops this keeper. A later retention pass deletes the parts of an unfinished base. */
  @OnLane("any")
  void end() {
    worker.end();
    merger.end();
    lane.execute(() -> {
      if (upload != null) {
        upload.close();
      }
    });
  }

  private void expireOnly() throws IOException {
    worker.after(expire(timeline.listBases()) ? 0 : Scale.nanos(SURVEY_NANOS), this::expireOnly);
  }

  private void survey() throws IOException {
    Point head = status.head();
    List<Segment> bases = timeline.listBases();
    status.verified(timeline.verifiedMillis());
    outliveNewTimelines(head);
    // The list is sorted by name, which puts the newest base last even if two bases have the same
    // index.
    Optional<String> reason =
        bases.isEmpty()
            ? incomplete("the timeline has no base", hadBase)
            : findReason(bases.getLast(), head);
    hadBase |= !bases.isEmpty();
    // Delete expired objects before uploading a new base, because the base may need the space.
    boolean hasMoreExpired = expire(bases);
    long waitNanos = Scale.nanos(SURVEY_NANOS);
    if (reason.isEmpty()) {
      repeatNanos = 0;
      worker.succeeded();
    } else {
      waitNanos = repeatNanos == 0 ? 0 : uploadedNanos + Scale.nanos(repeatNanos) - sources.nanos();
      if (waitNanos <= 0) {
        beginBase(reason.get());
        return;
      }
      status.failed(
          ArchiveStatus.Activity.BASE,
          new IOException("a base is needed again right after an upload, because " + reason.get()));
    }
    worker.after(hasMoreExpired ? 0 : waitNanos, this::survey);
  }

  /**
   * Shows that this cluster still runs after another has begun to write to the archive. If it is
   * idle, a tool would otherwise take a drill for its successor.
   */
  private void outliveNewTimelines(Point head) throws IOException {
    List<String> names = Timeline.listNames(options.store());
    if (!knownTimelines.containsAll(names)) {
      timeline.mark(new Timeline.Sighting(head.revision(), sources.wallMillis()));
      knownTimelines = names;
    }
  }

  /** Returns the reason why a new base must replace {@code base}, if there is one. */
  private Optional<String> findReason(Segment base, Point head) throws IOException {
    var chain =
        new Predicate<Segment>() {
          Point end = base.to();
          long cost;
          boolean restarts;

          @Override
          public boolean test(Segment delta) {
            if (delta.continues(end)) {
              end = delta.to();
              cost += costOf(delta);
            }
            restarts |= delta.kind() == Segment.Kind.START && delta.to().index() > end.index();
            return true;
          }
        };
    timeline.listSegments(Segment.DELTAS, base.to().index(), chain);
    if (chain.end.index() < head.index()) {
      return incomplete("the deltas after the newest base have a gap", !chain.restarts);
    }
    if (base.to().index() < unreadableIndex) {
      return incomplete("a delta after the newest base is unreadable", true);
    }
    if (!retention.isComplete(base)) {
      return incomplete("the newest base is incomplete", true);
    }
    wasComplete = true;
    try {
      var _ = timeline.withKeys(timeline.keys().withoutOlderKeys()).read(base, base.parts());
    } catch (DamagedObjectException e) {
      status.unbased();
      return Optional.of("the newest base cannot be read with the current key");
    }
    status.based(base, head);
    if (base.equals(uploaded)) {
      repeatNanos = 0;
    }
    if (chain.cost > Math.max(Scale.bytes(COST_MIN), 2 * base.bytes())) {
      return Optional.of("the deltas are larger than the newest base");
    }
    long retentionMillis = options.policy().retentionMillis();
    long ageMillisMax =
        retentionMillis == 0 ? BASE_AGE_MILLIS_MAX : Math.min(retentionMillis, BASE_AGE_MILLIS_MAX);
    // A base from the future would never become old.
    return chain.end.index() > base.to().index()
            && Math.abs(sources.wallMillis() - base.millis()) > ageMillisMax
        ? Optional.of("the newest base is old")
        : Optional.empty();
  }

  /**
   * Records that the newest state cannot be restored, and reports it once if objects were {@code
   * lost}.
   */
  private Optional<String> incomplete(String reason, boolean lost) {
    status.unbased();
    if (lost && wasComplete) {
      status.gap();
      sources
          .log()
          .warn(
              "objects of the archive are lost, so a new base is needed; check the bucket's"
                  + " lifecycle rules or the volume, and run 'cairnutl archive verify --all'",
              field("reason", reason));
    }
    wasComplete = false;
    return Optional.of(reason);
  }

  private void delayNextUpload() {
    uploadedNanos = sources.nanos();
    repeatNanos = Math.clamp(2 * repeatNanos, REPEAT_NANOS_MIN, REPEAT_NANOS_MAX);
  }

  private void beginBase(String reason) throws IOException {
    sources.log().info("uploading a base to the archive", field("reason", reason));
    BaseUpload begun =
        new BaseUpload(sources, new SegmentWriter(timeline, options.objectBytes(), rng));
    upload = begun;
    uploaded = null;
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
        if (running.hasUploaded()) {
          delayNextUpload();
        }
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
    uploaded = base;
    delayNextUpload();
    status.uploaded(base);
    sources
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
    if (options.policy().retentionMillis() == 0) {
      return false;
    }
    try {
      boolean more = retention.deleteSome(bases);
      status.succeeded(ArchiveStatus.Activity.RETENTION);
      return more;
    } catch (IOException e) {
      status.failed(ArchiveStatus.Activity.RETENTION, e);
      return false;
    }
  }
}
