// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks that may block or compute for any length of time, so that none delays another by much.
 *
 * <p>Virtual threads have no time slices, so a busy one would starve the others. A platform thread
 * for each task would mean thousands after one large transaction. This pool has a thread per
 * processor, and doubles while tasks wait. Beyond its maximum, tasks get virtual threads. Like
 * {@link TimerThread}, it has no lock.
 */
@ThreadSafe
final class Workers implements Executor {
  private static final int THREADS_MAX = 256;
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long IDLE_SECONDS = 10;

  private record Queued(Runnable task, long sinceNanos) {}

  private final String name;
  private final TimerThread timer;
  private final int processors = Runtime.getRuntime().availableProcessors();
  private final TransferQueue<Queued> queue = new LinkedTransferQueue<>();
  private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

  // Any thread updates these. A race can cost a thread too many, or one wait for the check.
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
  private volatile boolean isClosed;

  Workers(String name, TimerThread timer) {
    this.name = name;
    this.timer = timer;
  }

  @Override
  public void execute(Runnable task) {
    Queued queued = new Queued(task, System.nanoTime());
    if (queue.tryTransfer(queued)) {
      return;
    }
    queue.add(queued);
    if (size.get() < processors || isClosed) {
      grow();
    }
    scheduleCheck();
  }

  /** Makes each thread exit when no task is left, and returns the threads. */
  List<Thread> close() {
    isClosed = true;
    List<Thread> running = List.copyOf(threads);
    running.forEach(thread -> queue.add(new Queued(() -> {}, System.nanoTime())));
    return running;
  }

  private void scheduleCheck() {
    if (!isClosed && isCheckScheduled.compareAndSet(false, true)) {
      timer.schedule(WAIT_NANOS_MAX, this::check);
    }
  }

  private void check() {
    isCheckScheduled.set(false);
    if (size.get() < THREADS_MAX) {
      for (int more = size.get() + 1; more > 0 && size.get() < THREADS_MAX && isOverdue(); more--) {
        grow();
      }
    } else {
      for (Queued next; isOverdue() && (next = queue.poll()) != null; ) {
        Thread.ofVirtual().name(name).start(next.task());
      }
    }
    if (!queue.isEmpty()) {
      scheduleCheck();
    }
  }

  private boolean isOverdue() {
    Queued oldest = queue.peek();
    return oldest != null && System.nanoTime() - oldest.sinceNanos() >= WAIT_NANOS_MAX;
  }

  private void grow() {
    Thread thread = Threads.platform(name, this::work);
    threads.removeIf(each -> each.getState() == Thread.State.TERMINATED);
    threads.add(thread);
    thread.start();
    size.incrementAndGet();
  }

  private void work() {
    try {
      for (Queued next;
          (next = queue.poll(isClosed ? 0 : IDLE_SECONDS, TimeUnit.SECONDS)) != null; ) {
        next.task().run();
        var unused = Thread.interrupted(); // One listener's interrupt is not for the next.

        // Idle threads take turns, so a trickle of tasks would keep all of them alive.
        if (size.get() > processors && queue.getWaitingConsumerCount() > processors) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Another thread takes over.
    } finally {
      size.decrementAndGet();
    }
  }
}
