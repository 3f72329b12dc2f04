// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Measures and logs how long it takes to free compacted records. */
@ThreadSafe
final class CompactionMetrics {
  private static final double NANOS_PER_MILLI = 1e6;
  private static final long MILLIS_PER_SECOND = 1000;

  private final TimeSource time;
  private final EventLog log;
  private final Histogram durations = Histogram.doubling(NANOS_PER_MILLI, 100, 14);
  private final Histogram pauses = Histogram.doubling(NANOS_PER_MILLI, 0.5, 14);
  private final LongAdder freed = new LongAdder();

  // The compaction lane writes this field, and the metrics collector reads it. A stale value is
  // harmless.
  private volatile long lastSeconds;

  CompactionMetrics(TimeSource time, EventLog log) {
    this.time = time;
    this.log = log;
  }

  long begun() {
    return time.nanos();
  }

  /**
   * Records how long the apply lane was blocked while one batch of compacted records was freed. The
   * pause lasted from {@code begunNanos} until now.
   */
  void paused(long begunNanos) {
    pauses.record(time.nanos() - begunNanos);
  }

  void ended(long begunNanos, long compactRevision, long records) {
    long nanos = time.nanos() - begunNanos;
    log.info(
        "finished scheduled compaction",
        field("compact-revision", compactRevision),
        field("took", TimeUnit.NANOSECONDS.toMillis(nanos) + "ms"),
        field("freed-records", records));
    durations.record(nanos);
    freed.add(records);
    lastSeconds = time.wallMillis() / MILLIS_PER_SECOND;
  }

  void collect(MetricSink sink) {
    sink.histogram(
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            "Time taken by each compaction of the storage engine, in milliseconds.")
        .add(durations);
    sink.histogram(
            "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
            "Time for which compaction of the key index blocked writes, in milliseconds.")
        .add(pauses);
    sink.counter(
            "etcd_debugging_mvcc_db_compaction_keys_total",
            "Records that compaction has removed from the storage engine.")
        .add(freed.sum());
    sink.gauge(
            "etcd_debugging_mvcc_db_compaction_last",
            "When the last compaction ran, in Unix time; 0 if none has run since the "
                + "member started.")
        .add(lastSeconds);
  }
}
