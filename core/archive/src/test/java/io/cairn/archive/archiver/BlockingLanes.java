// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/**
 * Virtual lanes on which a task can block by advancing the time. The other lanes continue
 * meanwhile, but the later tasks of the same lane wait.
 */
final class BlockingLanes {
  private BlockingLanes() {}

  static Scheduler of(Scheduler virtual) {
    return new WrappedLanes(virtual, BlockingLanes::blocking);
  }

  private static Executor blocking(Lane lane) {
    // The running task, followed by the tasks that it blocks.
    Deque<Runnable> due = new ArrayDeque<>();
    return task ->
        lane.execute(() -> {
          boolean blocked = !due.isEmpty();
          due.add(task);
          while (!blocked && !due.isEmpty()) {
            due.getFirst().run();
            due.removeFirst();
          }
        });
  }
}
