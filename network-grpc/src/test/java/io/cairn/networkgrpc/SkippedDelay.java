// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;

/** Runs the tasks that have one particular delay at once, and records {@code overdue} for each. */
record SkippedDelay(Scheduler time, long nanos, Events events) implements Scheduler {
  @Override
  public Lane lane(String name) {
    return time.lane(name);
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    if (delayNanos != nanos) {
      return time.after(delayNanos, lane, task);
    }
    return time.after(
        0,
        lane,
        () -> {
          task.run();
          events.add("overdue");
        });
  }
}
