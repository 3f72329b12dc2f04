// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.metrics;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures how long entries take to be applied. The clock is read once per batch, not per entry, so
 * the time recorded for each entry is the average for its batch.
 */
@OnLane("apply")
public final class ApplyMetrics {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final TimeSource time;
  private final EventLog log;
  private final long slowNanos;
  private final OperationTimes times = new OperationTimes(0.0001, 20);
  private final LongAdder slow = new LongAdder();

  private final Map<OperationKind, Entries> batch = new EnumMap<>(OperationKind.class);
  private int entries;
  private long begunNanos;

  /** Counts the entries in the current batch for one kind of operation. */
  private static final class Entries {
    private int refused;
    private int successful;
  }

  /**
   * Creates the metrics, using {@code time} as the clock. Batches that take longer than {@code
   * slowNanos} are logged.
   */
  public ApplyMetrics(TimeSource time, EventLog log, long slowNanos) {
    this.log = log;
    this.slowNanos = slowNanos;
    this.time = time;
    for (OperationKind kind : OperationKind.values()) {
      batch.put(kind, new Entries());
    }
  }

  /** Called when a batch begins. */
  public void begin() {
    begunNanos = time.nanos();
  }

  /** Called when an entry of the batch has been applied. */
  public void applied(OperationKind kind, boolean success) {
    Entries ofKind = Objects.requireNonNull(batch.get(kind));
    if (success) {
      ofKind.successful++;
    } else {
      ofKind.refused++;
    }
    entries++;
  }

  /** Called when the batch has ended. */
  public void end() {
    if (entries == 0) {
      return;
    }
    long nanos = time.nanos() - begunNanos;
    long each = nanos / entries;
    if (nanos > slowNanos) {
      slow.increment();
      log.warn(
          "apply request took too long",
          field("took", nanos / NANOS_PER_MILLI + "ms"),
          field("expected-duration", slowNanos / NANOS_PER_MILLI + "ms"),
          field("entries", entries));
    }
    entries = 0;
    batch.forEach((kind, ofKind) -> {
      if (ofKind.successful > 0) {
        times.of(kind, true).record(each, ofKind.successful);
        ofKind.successful = 0;
      }
      if (ofKind.refused > 0) {
        times.of(kind, false).record(each, ofKind.refused);
        ofKind.refused = 0;
      }
    });
  }

  /** Reports the metrics to {@code sink}. */
  @OnLane("any")
  public void collect(MetricSink sink) {
    times.collect(
        sink.histogram(
            "etcd_server_apply_duration_seconds", "Time taken to apply a request, by operation."),
        "op",
        "version",
        "v3");
    sink.counter(
            "etcd_server_slow_apply_total",
            "Requests whose apply time exceeded the warning threshold.")
        .add(slow.sum());
    sink.counter("etcd_mvcc_txn_total", "Transactions that this member has executed.")
        .add(times.count(OperationKind.TXN));
  }
}
