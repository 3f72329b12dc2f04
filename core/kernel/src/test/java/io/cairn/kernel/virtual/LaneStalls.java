// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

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
    return new WrappedLanes(scheduler, this::stalling);
  }

  private Executor stalling(Lane lane) {
    return task -> {
      if (lane.name().equals(stalled)) {
        held.add(() -> lane.execute(task));
      } else {
        lane.execute(task);
      }
    };
  }
}
