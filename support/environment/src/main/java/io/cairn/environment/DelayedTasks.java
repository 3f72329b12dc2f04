// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** The tasks of a lane that are not yet due. Any thread adds and cancels; the lane takes. */
@ThreadSafe
final class DelayedTasks {
  /** Longer delays are cut, so that the difference of two times cannot overflow. */
  private static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 4;

  private final ConcurrentSkipListMap<Due, Runnable> tasks = new ConcurrentSkipListMap<>();
  private final AtomicLong added = new AtomicLong();

  /** Adds a task, and runs {@code whenFirst} if no other task is due before it. */
  Scheduler.Cancellable add(long delayNanos, Runnable task, Runnable whenFirst) {
    long nanos = System.nanoTime() + Math.clamp(delayNanos, 0, DELAY_NANOS_MAX);
    Due due = new Due(nanos, added.incrementAndGet());
    tasks.put(due, task);
    if (tasks.lowerKey(due) == null) {
      whenFirst.run();
    }
    return () -> tasks.remove(due);
  }

  /**
   * Moves the tasks that are due to {@code queue}.
   *
   * @return the time until the next task is due, or {@link Long#MAX_VALUE} if there is none
   */
  long moveDue(Queue<Runnable> queue) {
    for (Map.Entry<Due, Runnable> first; (first = tasks.firstEntry()) != null; ) {
      long leftNanos = first.getKey().nanos() - System.nanoTime();
      if (leftNanos > 0) {
        return leftNanos;
      }
      tasks.remove(first.getKey());
      queue.add(first.getValue());
    }
    return Long.MAX_VALUE;
  }

  int size() {
    return tasks.size();
  }

  void clear() {
    tasks.clear();
  }

  private record Due(long nanos, long sequence) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return Long.signum(nanos == other.nanos ? sequence - other.sequence : nanos - other.nanos);
    }
  }
}
