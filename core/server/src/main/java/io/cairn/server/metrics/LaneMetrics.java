// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.environment.LaneStats;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;

/** Reports how busy each lane is. Check these metrics first when a member is slow. */
record LaneMetrics(ThreadLanes lanes) implements MetricSource {
  private static final double NANOS_PER_SECOND = 1e9;

  @Override
  public void collect(MetricSink sink) {
    MetricSink.Values busy =
        sink.counter(
            "cairn_lane_busy_seconds_total",
            "Time that a lane has spent on its tasks; a lane is a thread with a queue.");
    MetricSink.Values tasks = sink.counter("cairn_lane_tasks_total", "Tasks that a lane has run.");
    MetricSink.Values waiting =
        sink.gauge("cairn_lane_waiting_tasks", "Tasks that wait for a lane.");
    for (LaneStats lane : lanes.stats()) {
      busy.add(lane.busyNanos() / NANOS_PER_SECOND, "lane", lane.name());
      tasks.add(lane.tasks(), "lane", lane.name());
      waiting.add(lane.waiting(), "lane", lane.name());
    }
  }
}
