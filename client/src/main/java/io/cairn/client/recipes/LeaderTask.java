// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Election;
import io.cairn.client.Leadership;
import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on a thread of its own, and only while this process leads an {@link Election}.
 *
 * <p>The task is interrupted when the leadership is lost. When the task has returned or thrown, the
 * process resigns and campaigns again, until this object or its client is closed.
 *
 * <p>A paused process learns of a loss late, so two tasks can overlap. Make the task's writes
 * depend on {@link Leadership#isStillHeld}. Unknown outcomes and compactions do not disturb the
 * election.
 */
@ThreadSafe
public final class LeaderTask implements AutoCloseable {
  /** A term of this length shows that the task does not end in a tight loop. */
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition elected = lock.newCondition();

  // The worker writes this, and signals afterwards.
  private volatile @Nullable Leadership current;

  private final Worker worker;

  /** The work of a leader. */
  @FunctionalInterface
  public interface Task {
    /** Works until the thread is interrupted. An exception is logged. */
    void lead(Leadership leadership) throws Exception;
  }

  private LeaderTask(Election election, String name, String value, Duration ttl, Task task) {
    this.worker =
        Worker.start(
            "the leader task of '" + name + "'",
            ttl,
            onQueued -> new Term(election.campaign(value, ttl, onQueued), task));
  }

  /** Starts a candidate with the {@linkplain CairnClient#DEFAULT_TTL default TTL}. */
  public static LeaderTask start(CairnClient cairn, String election, String value, Task task) {
    return start(cairn, election, value, CairnClient.DEFAULT_TTL, task);
  }

  /**
   * Starts a candidate, and returns when it has its place in the election. Candidates therefore
   * lead in the order of their starts. During an outage, this returns after one TTL.
   *
   * @param value what {@link Election#leader} reports while this candidate leads
   * @param ttl how long it takes for the leadership to expire if this process dies
   */
  public static LeaderTask start(
      CairnClient cairn, String election, String value, Duration ttl, Task task) {
    return new LeaderTask(cairn.election(election), election, value, ttl, task);
  }

  /** Whether this candidate leads, as far as it knows. This does not contact the store. */
  public boolean isLeader() {
    Leadership leadership = current;
    return leadership != null && leadership.isHeld();
  }

  /** Waits until {@link #isLeader} is true, and returns false if {@code timeout} passes first. */
  public boolean awaitLeadership(Duration timeout) throws InterruptedException {
    lock.lock();
    try {
      long nanos = TimeUnit.NANOSECONDS.convert(timeout);
      while (!isLeader()) {
        if (nanos <= 0) {
          return false;
        }
        nanos = elected.awaitNanos(nanos);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Interrupts the task, and resigns when it has returned; see {@link Worker#close}. */
  @Override
  public void close() {
    worker.close();
  }

  private final class Term implements Worker.Term {
    private final Leadership leadership;
    private final Task task;
    private final long beganNanos = System.nanoTime();

    private Term(Leadership leadership, Task task) {
      this.leadership = leadership;
      this.task = task;
    }

    @Override
    public CompletableFuture<Void> lost() {
      return leadership.lost();
    }

    @Override
    public void run() throws Exception {
      current = leadership;
      lock.lock();
      try {
        elected.signalAll();
      } finally {
        lock.unlock();
      }
      task.lead(leadership);
    }

    @Override
    public boolean finish(boolean hasFailed) {
      return System.nanoTime() - beganNanos > STEADY_NANOS;
    }

    @Override
    public void release() {
      leadership.close();
    }
  }
}
