// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/**
 * A lane on a dedicated thread. The thread parks when the queue is empty. Submitters skip the
 * unpark call while the thread is running. On a busy lane, a task costs one queue node and no
 * system call. The thread also awaits the lane's delayed tasks, so each of them costs one wake-up.
 */
@ThreadSafe
final class ThreadLane implements Lane {
  private final String name;
  private final ProcessExit exit;
  private final Thread thread;
  private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final DelayedTasks delayed = new DelayedTasks();
  private final CountDownLatch ended = new CountDownLatch(1);

  // Written by the lane's thread around parking, read by submitting threads. The lane's thread sets
  // this flag and then checks the queue once more. A submitter adds to the queue and then checks
  // this flag. So at least one of them sees the other's write.
  private volatile boolean parked;

  // Written once by stop(), read by the lane's thread.
  private volatile boolean stopping;

  // Written once by freeze(), read by the lane's thread.
  private volatile boolean frozen;

  // Only the lane's thread writes these counters. Other threads may read slightly stale values.
  private volatile long tasks;
  private volatile long wakeUps;
  private volatile long busyNanos;

  // Only the lane's thread uses this field.
  private long busySince;

  ThreadLane(String name, ProcessExit exit) {
    this.name = name;
    this.exit = exit;
    this.thread = Thread.ofPlatform().name("cairn-" + name).daemon().unstarted(this::run);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    if (ended.getCount() == 0) {
      return;
    }
    queue.add(task);
    wake();
  }

  /** Queues {@code task} after a delay, unless it is cancelled or the lane is stopped before. */
  Scheduler.Cancellable after(long delayNanos, Runnable task) {
    return stopping ? () -> {} : delayed.add(delayNanos, task, this::wake);
  }

  int delayed() {
    return delayed.size();
  }

  private void wake() {
    if (parked) {
      LockSupport.unpark(thread);
    }
  }

  void start() {
    thread.start();
  }

  /** Drops the delayed tasks, and stops the thread once the queue is empty. */
  void stop() {
    stopping = true;
    delayed.clear();
    LockSupport.unpark(thread);
  }

  /**
   * Stops the thread after its current task, and drops all others. A task that freezes its own lane
   * has failed and never returns, so it is not awaited.
   */
  void freeze() {
    frozen = true;
    stop();
    if (isOwnThread()) {
      ended.countDown();
    }
  }

  private boolean isOwnThread() {
    return Thread.currentThread().threadId() == thread.threadId();
  }

  /** Waits for the thread to exit, unless called on the lane itself. */
  void awaitEnd() {
    if (isOwnThread()) {
      return;
    }
    boolean interrupted = false;
    while (true) {
      try {
        ended.await();
        break;
      } catch (InterruptedException e) {
        interrupted =
            true; // Keep waiting: the lane's resources are released when this method returns.
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  LaneStats stats() {
    return new LaneStats(name, tasks, wakeUps, busyNanos, queue.size());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes the counters.
  private void run() {
    busySince = System.nanoTime();
    while (true) {
      // Read the flag before polling the queue. Otherwise the thread could exit and miss a task
      // that was queued just before stop().
      boolean stops = stopping;
      if (!stops) {
        var _ = delayed.moveDue(queue);
      }
      Runnable task = frozen ? null : queue.poll();
      if (task != null) {
        runTask(task);
        var _ = Thread.interrupted(); // A plugin may have left the flag set.
        tasks++;
      } else if (stops) {
        ended.countDown();
        return;
      } else {
        idle();
      }
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes the counters.
  private void idle() {
    busyNanos += System.nanoTime() - busySince;
    parked = true;
    while (!stopping) {
      long leftNanos = delayed.moveDue(queue);
      if (!queue.isEmpty()) {
        break;
      }
      if (leftNanos == Long.MAX_VALUE) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, leftNanos);
      }
      var _ = Thread.interrupted(); // An interrupted thread cannot park.
    }
    parked = false;
    wakeUps++;
    busySince = System.nanoTime();
  }

  @SuppressWarnings(
      "CatchAndPrintStackTrace") // The outermost call of a lane: no exception may escape.
  private void runTask(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      ended.countDown();
      throw exit.fail("a task on lane '" + name + "' failed", failure);
    }
  }
}
