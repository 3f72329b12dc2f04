// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Reports the time for which entries were not applied because the storage engine was behind. */
@OnLane("apply")
public final class Throttling implements MetricSource {
  /** Waits are logged at most once in this period, when they add up to {@link #LOGGED_NANOS}. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LOGGED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final TimeSource time;
  private final EventLog log;
  private final LongAdder totalNanos = new LongAdder();
  private long periodBegunNanos;
  private long periodWaitedNanos;

  /** Creates the report, with no waits so far. */
  public Throttling(TimeSource time, EventLog log) {
    this.time = time;
    this.log = log;
    this.periodBegunNanos = time.nanos();
  }

  /** Runs a commit for which applying has to wait. */
  void await(Runnable commit) {
    long begun = time.nanos();
    commit.run();
    long waited = time.nanos() - begun;
    totalNanos.add(waited);
    if (begun - periodBegunNanos >= PERIOD_NANOS) {
      periodBegunNanos = begun;
      periodWaitedNanos = 0;
    }
    boolean isLogged = periodWaitedNanos >= LOGGED_NANOS;
    periodWaitedNanos += waited;
    if (!isLogged && periodWaitedNanos >= LOGGED_NANOS) {
      log.warn(
          "writes were throttled, because the storage engine did not keep up; check the load on"
              + " this member's disk and processors",
          field("waited", TimeUnit.NANOSECONDS.toMillis(periodWaitedNanos) + "ms"));
    }
  }

  @Override
  @OnLane("any")
  public void collect(MetricSink sink) {
    sink.counter(
            "cairn_storage_throttled_seconds_total",
            "Time that writes have waited for the storage engine.")
        .add(totalNanos.sum() / 1e9);
  }
}
