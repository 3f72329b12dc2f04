// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.HealthCheck;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the archiver's progress and failures, and reports them through metrics, health checks and
 * the log.
 */
@ThreadSafe
public final class ArchiveStatus implements MetricSource, HealthCheck {
  static final long HEALTHY_LAG_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The archiver's activities, each of which can fail independently. */
  enum Activity {
    DELTA,
    BASE,
    RETENTION,
    MERGE,
    /** A follower looks for the uploads of the leader. */
    CHECK;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final TimeSource time;
  private final EventLog log;
  private final long intervalMillis;

  // All following fields are guarded by this object's lock.

  /** Maps each failing activity to the time at which its failure was last logged. */
  private final Map<Activity, Long> failing = new EnumMap<>(Activity.class);

  private final Map<Activity, Long> failures = new EnumMap<>(Activity.class);
  private boolean leading;
  private Point head = new Point(0, 0);

  /** Everything that was applied before this time has been archived in deltas. */
  private long headMillis;

  /**
   * The first log index that can be restored from a base and the deltas after it; {@link
   * Long#MAX_VALUE} if no such base is known.
   */
  private long basedIndex = Long.MAX_VALUE;

  /** The log index at which the deltas resume after the most recent gap in the archive. */
  private long gapIndex;

  private long restorableRevision;
  private long restorableMillis;
  private long gaps;
  private long uploadedBytes;
  private long baseMillis;
  private long verifiedMillis;

  ArchiveStatus(TimeSource time, EventLog log, long intervalMillis) {
    this.time = time;
    this.log = log;
    this.intervalMillis = intervalMillis;
  }

  @Override
  public synchronized List<Problem> problems() {
    // Leave the object store's error out of the health report, because unauthenticated clients can
    // read the report.
    if (!leading && failing.containsKey(Activity.CHECK)) {
      return List.of(
          new Problem(
              Severity.WARNING,
              "This member does not find the leader's uploads in the archive.",
              "Check that all members see the same archive, and that the leader can update it."));
    }
    if (leading && !failing.isEmpty()) {
      return List.of(
          new Problem(
              Severity.WARNING,
              "The leader cannot update the archive.",
              "Search the leader's log for 'cannot update the archive' to find the cause."));
    }
    return leading && lagMillis() > HEALTHY_LAG_MILLIS_MAX + intervalMillis
        ? List.of(
            new Problem(
                Severity.WARNING,
                "The last " + lagMillis() / 1000 + " seconds cannot be restored from the archive.",
                "If the leader is not uploading a base snapshot, check the throughput of the"
                    + " object store."))
        : List.of();
  }

  synchronized void leading(boolean now) {
    leading = now;
    failing.clear();
    basedIndex = Long.MAX_VALUE;
    gapIndex = 0;
    restorableRevision = 0;
    restorableMillis = time.wallMillis();
  }

  /** Returns the point at which the newest delta ends. */
  synchronized Point head() {
    return head;
  }

  /**
   * Records that the deltas end at {@code point}. The deltas hold everything that was applied
   * before {@code millis}.
   */
  synchronized void shipped(Point point, long millis) {
    head = point;
    headMillis = millis;
    updateRestorable();
  }

  synchronized void uploaded(Segment segment) {
    uploadedBytes += segment.bytes();
    if (segment.kind() == Segment.Kind.START) {
      gapIndex = segment.to().index();
      basedIndex = Long.MAX_VALUE;
    }
  }

  synchronized void gap() {
    gaps++;
  }

  /**
   * Records that the archive can be restored up to {@code point}: it contains the snapshot {@code
   * base} and all deltas from there to {@code point}.
   */
  synchronized void based(Segment base, Point point) {
    baseMillis = base.millis();
    if (point.index() >= gapIndex) {
      basedIndex = base.to().index();
      updateRestorable();
    }
  }

  /**
   * Records that the newest delta cannot be restored. Either the archive has no complete base, or a
   * delta after the base is missing.
   */
  synchronized void unbased() {
    basedIndex = Long.MAX_VALUE;
  }

  synchronized void verified(long millis) {
    verifiedMillis = millis;
  }

  /** The number of failures of all activities. */
  synchronized long failureCount() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Counts a failure. A failure that persists is logged once a minute. */
  void failed(Activity activity, Exception failure) {
    String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    boolean logs;
    synchronized (this) {
      failures.merge(activity, 1L, Long::sum);
      Long logged = failing.get(activity);
      logs = logged == null || time.nanos() - logged >= LOG_INTERVAL_NANOS;
      if (logs) {
        failing.put(activity, time.nanos());
      }
    }
    if (logs) {
      log.warn(
          activity == Activity.CHECK
              ? "cannot find the leader's uploads in the archive; check that --archive-url names"
                  + " the same bucket or shared volume on all members, and that the leader can"
                  + " update it"
              : "cannot update the archive; requests are not affected, and the member will retry",
          field("activity", activity.label()),
          field("error", message));
    }
  }

  void succeeded(Activity activity) {
    boolean recovered;
    synchronized (this) {
      recovered = failing.remove(activity) != null;
    }
    if (recovered) {
      log.info(
          activity == Activity.CHECK
              ? "the leader's uploads arrive in the archive again"
              : "the archive can be updated again",
          field("activity", activity.label()));
    }
  }

  private long lagMillis() {
    return Math.max(0, time.wallMillis() - restorableMillis);
  }

  private void updateRestorable() {
    if (head.index() >= basedIndex) {
      restorableRevision = head.revision();
      restorableMillis = headMillis;
    }
  }

  @Override
  public synchronized void collect(MetricSink sink) {
    sink.gauge("cairn_archive_active", "1 on the member that writes the archive, 0 on the others.")
        .add(leading ? 1 : 0);
    MetricSink.Values failed =
        sink.counter(
            "cairn_archive_failures_total", "Failed attempts to update or check the archive.");
    for (Activity activity : Activity.values()) {
      failed.add(failures.getOrDefault(activity, 0L), "activity", activity.label());
    }
    sink.counter("cairn_archive_gaps_total", "Ranges of revisions that cannot be restored.")
        .add(gaps);
    sink.counter("cairn_archive_uploaded_bytes_total", "Bytes of completed bases and deltas.")
        .add(uploadedBytes);
    sink.gauge("cairn_archive_lag_seconds", "The age of the newest state that can be restored.")
        .add(leading ? lagMillis() / 1e3 : 0);
    sink.gauge("cairn_archive_revision", "The newest revision that can be restored.")
        .add(leading ? restorableRevision : 0);
    sink.gauge("cairn_archive_base_timestamp_seconds", "The time of the newest base.")
        .add(leading ? baseMillis / 1e3 : 0);
    sink.gauge(
            "cairn_archive_verified_timestamp_seconds",
            "The time of the last successful verification, or 0.")
        .add(leading ? verifiedMillis / 1e3 : 0);
  }
}
