// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler.Cancellable;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A clock that follows real time, and that the test can also advance. Advancing the clock
 * immediately fires the timers that become due, in order.
 */
@ThreadSafe
final class TestClock implements TimeSource, AutoCloseable {
  /**
   * The executor that fires the timers for all clocks in this JVM. It only submits tasks to lanes,
   * and never runs them.
   */
  private static final ScheduledThreadPoolExecutor ALARMS = newAlarms();

  // All mutable fields are guarded by this; advancedNanos is also read without the lock.
  private final TreeSet<Timer> timers =
      new TreeSet<>(
          Comparator.comparingLong(Timer::dueIn).thenComparingLong(timer -> timer.number));
  private volatile long advancedNanos;

  /**
   * The origin is a whole millisecond, so that leases expire exactly on time with a frozen clock.
   */
  private final long originNanos = Math.floorDiv(System.nanoTime(), 1_000_000L) * 1_000_000L;

  private long numbers;

  /**
   * The time at which the next alarm fires, or {@link Long#MAX_VALUE} if no alarm is set. It is
   * measured in real nanoseconds since {@link #originNanos}.
   */
  private long alarmIn = Long.MAX_VALUE;

  private @Nullable Future<?> alarm;
  private boolean closed;

  private static ScheduledThreadPoolExecutor newAlarms() {
    ScheduledThreadPoolExecutor alarms =
        new ScheduledThreadPoolExecutor(
            1, task -> Thread.ofPlatform().name("cairn-test-clock").daemon().unstarted(task));
    alarms.setRemoveOnCancelPolicy(true);
    return alarms;
  }

  @Override
  public long nanos() {
    return System.nanoTime() + advancedNanos;
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis() + advancedNanos / 1_000_000;
  }

  /** A frozen view of this clock. The view moves only when the test advances the clock. */
  TimeSource frozen() {
    return new TimeSource() {
      @Override
      public long nanos() {
        return originNanos + advancedNanos;
      }

      @Override
      public long wallMillis() {
        return TestClock.this.wallMillis();
      }
    };
  }

  /**
   * Submits {@code task} to {@code lane} when the delay has passed. Both real time and calls to
   * {@link #advance} count towards the delay.
   */
  Cancellable after(long delayNanos, Lane lane, Runnable task) {
    synchronized (this) {
      Timer timer = new Timer(nanos() + Math.max(0, delayNanos), numbers++, lane, task);
      if (!closed) {
        timers.add(timer);
        setAlarm();
      }
      return timer;
    }
  }

  /**
   * Advances the clock. Tasks that become due are submitted to their lanes before this method
   * returns.
   */
  void advance(long nanos) {
    synchronized (this) {
      advancedNanos += nanos;
    }
    runDue();
  }

  private void runDue() {
    List<Timer> due = new ArrayList<>();
    synchronized (this) {
      alarmIn = Long.MAX_VALUE;
      long now = nanos() - originNanos;
      while (!timers.isEmpty() && timers.getFirst().dueIn() <= now) {
        due.add(timers.removeFirst());
      }
      setAlarm();
    }
    due.forEach(timer -> timer.lane.execute(timer));
  }

  /** Schedules the alarm for the earliest timer. The caller holds the lock. */
  private void setAlarm() {
    if (timers.isEmpty()) {
      return;
    }
    long wanted = timers.getFirst().dueIn() - advancedNanos;
    if (wanted < alarmIn) {
      if (alarm != null) {
        alarm.cancel(false);
      }
      alarmIn = wanted;
      long delay = Math.max(0, wanted - (System.nanoTime() - originNanos));
      alarm = ALARMS.schedule(this::runDue, delay, TimeUnit.NANOSECONDS);
    }
  }

  /** Cancels all timers. */
  @Override
  public synchronized void close() {
    closed = true;
    timers.clear();
    if (alarm != null) {
      alarm.cancel(false);
    }
  }

  private final class Timer implements Cancellable, Runnable {
    private final long dueNanos;
    private final long number;
    private final Lane lane;
    private final Runnable task;
    // Written by the cancelling thread and read by the lane. A task that has already begun still
    // runs after it is cancelled, as rule X4 allows.
    private volatile boolean cancelled;

    private Timer(long dueNanos, long number, Lane lane, Runnable task) {
      this.dueNanos = dueNanos;
      this.number = number;
      this.lane = lane;
      this.task = task;
    }

    /**
     * Returns the due time as an offset from the clock's origin. Unlike raw nanoTime values,
     * offsets can be compared directly.
     */
    private long dueIn() {
      return dueNanos - originNanos;
    }

    @Override
    public void cancel() {
      cancelled = true;
      synchronized (TestClock.this) {
        timers.remove(this);
      }
    }

    @Override
    public void run() {
      if (!cancelled) {
        task.run();
      }
    }
  }
}
