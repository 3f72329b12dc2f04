// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Consumer;

/**
 * A scheduler that calls {@code failed} with the lane's name when a task throws. The task's lane
 * runs nothing afterwards (X3), so shutdown must not wait for that lane. This matters in an
 * embedded server, where the failure does not terminate the process.
 */
@ThreadSafe
record WatchedScheduler(Scheduler scheduler, Consumer<String> failed) implements Scheduler {
  @Override
  public Lane lane(String name) {
    return new WatchedLane(scheduler.lane(name), () -> failed.accept(name));
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    WatchedLane watched = (WatchedLane) lane;
    return scheduler.after(delayNanos, watched.lane, () -> watched.run(task));
  }

  private record WatchedLane(Lane lane, Runnable failed) implements Lane {
    @Override
    public String name() {
      return lane.name();
    }

    @Override
    public void execute(Runnable task) {
      lane.execute(() -> run(task));
    }

    void run(Runnable task) {
      boolean returned = false;
      try {
        task.run();
        returned = true;
      } finally {
        if (!returned) {
          failed.run();
        }
      }
    }
  }
}
