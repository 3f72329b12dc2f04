// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Virtual lanes on which a task can block by advancing the time. The other lanes continue
 * meanwhile, but the later tasks of the same lane wait.
 */
record BlockingLanes(Scheduler virtual) implements Scheduler {
  @Override
  public Lane lane(String name) {
    Lane lane = virtual.lane(name);
    return new Lane() {
      // The running task, followed by the tasks that it blocks.
      private final Deque<Runnable> due = new ArrayDeque<>();

      @Override
      public String name() {
        return name;
      }

      @Override
      public void execute(Runnable task) {
        lane.execute(() -> {
          boolean blocked = !due.isEmpty();
          due.add(task);
          while (!blocked && !due.isEmpty()) {
            due.getFirst().run();
            due.removeFirst();
          }
        });
      }
    };
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    return virtual.after(delayNanos, lane, task);
  }
}
