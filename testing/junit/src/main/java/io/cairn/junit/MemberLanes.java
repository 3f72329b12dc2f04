// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The lanes of a running member. An idle lane has no thread and a busy lane has a virtual thread,
 * so hundreds of stores fit into one JVM.
 */
@ThreadSafe
final class MemberLanes implements AutoCloseable {
  private static final long POLL_MILLIS = 20;
  private static final long CLOSE_TIMEOUT_SECONDS = 30;

  private final ProcessExit exit;
  private final List<QueueLane> lanes = new CopyOnWriteArrayList<>();

  /** A phaser with one party for each lane that is running tasks, and one for the member. */
  private final Phaser busy = new Phaser(1);

  // Set by close() or a failed task; read by all threads that submit or run tasks.
  private volatile boolean closed;

  /** Creates the lanes for a member. If a task fails, {@code exit} is called to stop the member. */
  MemberLanes(ProcessExit exit) {
    this.exit = exit;
  }

  /** Returns a scheduler that adds its lanes to this set and uses {@code clock} for its timers. */
  Scheduler by(TestClock clock) {
    return new Scheduler() {
      @Override
      public Lane lane(String name) {
        QueueLane lane = new QueueLane(name);
        lanes.add(lane);
        return lane;
      }

      @Override
      public Cancellable after(long delayNanos, Lane lane, Runnable task) {
        return clock.after(delayNanos, lane, task);
      }
    };
  }

  /** Waits until the lanes named {@code name} have run the tasks submitted so far. */
  void await(String name) {
    List<QueueLane> found = lanes.stream().filter(lane -> lane.name.equals(name)).toList();
    CountDownLatch done = new CountDownLatch(found.size());
    found.forEach(lane -> lane.execute(done::countDown));
    awaitUnlessClosed(done);
  }

  /**
   * Waits until {@code done} is released or a task fails. After a failure, the lanes run no more
   * tasks.
   */
  private void awaitUnlessClosed(CountDownLatch done) {
    try {
      while (!closed && !done.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        // Check again whether a failed task has stopped the member.
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets each lane finish its submitted tasks, and returns when no task is running. */
  @Override
  public void close() {
    // Wait even if this thread is interrupted, because the resources that the lanes use are
    // released as soon as this method returns.
    boolean interrupted = Thread.interrupted();
    try {
      drain();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void drain() {
    CountDownLatch done = new CountDownLatch(lanes.size());
    lanes.forEach(lane -> lane.execute(done::countDown));
    awaitUnlessClosed(done);
    closed = true;
    try {
      var _ =
          busy.awaitAdvanceInterruptibly(
              busy.arriveAndDeregister(), CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "a lane did not finish its task within " + CLOSE_TIMEOUT_SECONDS + " seconds", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class QueueLane implements Lane {
    private final String name;
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    // The number of submitted tasks that have not finished. When the count rises from 0 to 1, a
    // thread is started to run the tasks.
    private final AtomicInteger unfinished = new AtomicInteger();

    private QueueLane(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void execute(Runnable task) {
      if (closed) {
        return;
      }
      queue.add(task);
      if (unfinished.getAndIncrement() == 0 && busy.register() >= 0) {
        Thread.ofVirtual()
            .name("cairn-" + name)
            .uncaughtExceptionHandler((_, _) -> {}) // exit.fail() has already reported the failure.
            .start(this::run);
      }
    }

    private void run() {
      try {
        do {
          Runnable task = queue.remove();
          if (!closed) {
            runTask(task);
          }
        } while (unfinished.decrementAndGet() > 0);
      } finally {
        busy.arriveAndDeregister();
      }
    }

    private void runTask(Runnable task) {
      try {
        task.run();
      } catch (Throwable failure) { // The outermost call of the lane handles every failure.
        closed = true;
        throw exit.fail("a task on lane '" + name + "' failed", failure);
      }
    }
  }
}
