// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import java.util.ArrayList;
import java.util.List;

/** Holds back the tasks of a lane, as a long task before them would. */
public final class LaneStalls {
  private final List<Runnable> held = new ArrayList<>();
  private String stalled = "";

  /** Runs {@code action} while the lane with that name takes no new task. */
  public void during(String name, Runnable action) {
    stalled = name;
    try {
      action.run();
    } finally {
      stalled = "";
      held.forEach(Runnable::run);
      held.clear();
    }
  }

  Scheduler of(Scheduler scheduler) {
    return new Scheduler() {
      @Override
      public Lane lane(String name) {
        return stalling(scheduler.lane(name));
      }

      @Override
      public Cancellable after(long delayNanos, Lane lane, Runnable task) {
        return scheduler.after(delayNanos, lane, task);
      }
    };
  }

  private Lane stalling(Lane lane) {
    return new Lane() {
      @Override
      public String name() {
        return lane.name();
      }

      @Override
      public void execute(Runnable task) {
        if (name().equals(stalled)) {
          held.add(() -> lane.execute(task));
        } else {
          lane.execute(task);
        }
      }
    };
  }
}
