// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Lanes on dedicated threads, each of which awaits its own delayed tasks. A further thread does
 * that for lanes of other kinds.
 *
 * <p>Lane threads are never interrupted, because an interrupt would close the lane's open files for
 * all threads that use them.
 */
@ThreadSafe
public final class ThreadLanes implements Scheduler, AutoCloseable {
  private final ProcessExit exit;
  private final int parallelism;
  private final ThreadLane timer;
  private final AtomicBoolean isTimerStarted = new AtomicBoolean();
  private final List<ThreadLane> lanes = new CopyOnWriteArrayList<>();

  // freeze() sets this before it reads the lanes, and lane() reads it after adding one.
  private volatile boolean frozen;

  /**
   * Creates a scheduler that terminates the process if a task fails.
   *
   * @param exit called with every exception that a task throws
   */
  public ThreadLanes(ProcessExit exit) {
    this(exit, 2);
  }

  /** Creates such a scheduler with the given {@link #parallelism}. */
  public ThreadLanes(ProcessExit exit, int parallelism) {
    this.parallelism = parallelism;
    this.exit = exit;
    this.timer = new ThreadLane("timer", exit);
  }

  @Override
  public int parallelism() {
    return parallelism;
  }

  @Override
  public Lane lane(String name) {
    ThreadLane lane = new ThreadLane(name, exit);
    lanes.add(lane);
    if (frozen) {
      lane.freeze();
    }
    lane.start();
    return lane;
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    DelayedTask delayed = new DelayedTask(task);
    if (lane instanceof ThreadLane own && lanes.contains(own)) {
      delayed.timed = own.after(delayNanos, delayed);
    } else {
      if (isTimerStarted.compareAndSet(false, true)) {
        timer.start();
      }
      delayed.timed = timer.after(delayNanos, () -> lane.execute(delayed));
    }
    return delayed;
  }

  /** Returns the number of delayed tasks that are not yet due. */
  int delayed() {
    return timer.delayed() + lanes.stream().mapToInt(ThreadLane::delayed).sum();
  }

  /** Returns the statistics of each lane, in the order in which the lanes were created. */
  public List<LaneStats> stats() {
    return lanes.stream().map(ThreadLane::stats).toList();
  }

  /** Lets no lane begin another task, as if the process had halted. This does not wait. */
  public void freeze() {
    frozen = true;
    lanes.forEach(ThreadLane::freeze);
    timer.freeze();
  }

  /** Drops delayed tasks, lets every lane finish its queue, and stops the threads. */
  @Override
  public void close() {
    timer.freeze();
    lanes.forEach(ThreadLane::stop);
    // The last tasks may create further lanes, which an iterator would not see.
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).stop();
      lanes.get(i).awaitEnd();
    }
  }

  /** A task that can be cancelled until it begins. */
  private static final class DelayedTask implements Runnable, Cancellable {
    private final Runnable task;
    // Written by the cancelling thread, read by the lane. A cancelled task runs only if it has
    // already begun, as rule X4 of the SPI allows.
    private volatile boolean cancelled;
    // The timer's task, kept for cancellation. The field is set before this object is returned to
    // the caller.
    private volatile @Nullable Cancellable timed;

    DelayedTask(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!cancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
      Cancellable waiting = timed;
      if (waiting != null) {
        // Cancel the timer's task too. Otherwise the timer would retain this task and all objects
        // reachable from it until the due time.
        waiting.cancel();
      }
    }
  }
}
