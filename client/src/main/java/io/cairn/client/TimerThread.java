// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The platform thread that renews leases and notices losses. It runs no code of the application,
 * and exists only while it has tasks.
 *
 * <p>The JDK's scheduled executor has a lock, which is handed to waiters in order. A virtual thread
 * that waits for it and gets no processor would stop all timers. This class has no lock.
 */
@ThreadSafe
final class TimerThread implements Executor {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A scheduled task. Its time counts from the creation of the timer. */
  record Task(long dueNanos, long number, Runnable action) {}

  private final long originNanos = System.nanoTime();
  private final NavigableSet<Task> tasks =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
  private final AtomicLong numbers = new AtomicLong();

  // A caller adds its task before it reads this. The thread clears this before it looks for tasks
  // for the last time.
  private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();
  private volatile boolean isClosed;

  @Override
  public void execute(Runnable action) {
    schedule(0, action);
  }

  Task schedule(long delayNanos, Runnable action) {
    Task task = new Task(now() + delayNanos, numbers.incrementAndGet(), action);
    tasks.add(task);
    if (tasks.lower(task) == null) {
      wake();
    }
    return task;
  }

  void cancel(@Nullable Task task) {
    if (task != null) {
      tasks.remove(task);
    }
  }

  /** From here on, only tasks that are due run. Returns the thread, which then exits. */
  Optional<Thread> close() {
    isClosed = true;
    Optional<Thread> running = Optional.ofNullable(thread.get());
    running.ifPresent(LockSupport::unpark);
    return running;
  }

  private void wake() {
    Thread running = thread.get();
    if (running == null) {
      Thread fresh = Threads.platform("cairn-client-timer", this::run);
      if (thread.compareAndSet(null, fresh)) {
        fresh.start();
        return;
      }
    }
    LockSupport.unpark(thread.get());
  }

  private void run() {
    try {
      for (Task task = awaitTask(); task != null; task = awaitTask()) {
        task.action().run();
      }
    } finally {
      thread.set(null);
      if (!tasks.isEmpty()) {
        wake();
      }
    }
  }

  /** Returns null when the thread is no longer needed. */
  private @Nullable Task awaitTask() {
    long idleUntil = now() + IDLE_NANOS;
    while (true) {
      Iterator<Task> all = tasks.iterator();
      Task first = all.hasNext() ? all.next() : null;
      long wait = (first == null ? idleUntil : first.dueNanos()) - now();
      if (wait > 0 && !isClosed) {
        LockSupport.parkNanos(this, wait);
        var unused = Thread.interrupted(); // A stray interrupt must not stop renewals.
      } else if (first == null || (tasks.remove(first) && wait <= 0)) {
        return first;
      }
    }
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }
}
