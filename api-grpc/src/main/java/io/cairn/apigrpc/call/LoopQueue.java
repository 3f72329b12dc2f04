// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A queue of calls that must continue on their event loop because another thread has produced their
 * results.
 *
 * <p>A thread that finds the queue empty wakes the loop; other threads only add their calls. So a
 * batch of results from the store needs one wake-up per loop, not one per result, and the store's
 * thread does not write responses. (With 64 requests in flight over 8 connections and one
 * completing thread, this took 15 to 20 microseconds of CPU per put on two busy cores. Writing from
 * the completing thread took 38 microseconds. With 256 in flight there was no difference.) The
 * queue is a list that is linked through the calls themselves, so adding allocates nothing. Each
 * call is queued at most once, so the number of open calls bounds the queue's length.
 *
 * <p><b>Threads.</b> {@link #add} may be called by any thread; calls run only on the loop, in the
 * order in which they were added.
 */
@ThreadSafe
public final class LoopQueue implements Runnable, Executor {

  /** The queue of the current event loop thread. {@link #bind} sets it. */
  private static final FastThreadLocal<LoopQueue> CURRENT = new FastThreadLocal<>();

  private final EventExecutor loop;

  /**
   * The head of a linked list of calls, newest first. Producer threads push calls, and the loop
   * takes the whole list. The compare-and-set makes the producer's changes to the call visible to
   * the loop.
   */
  private final AtomicReference<@Nullable EventLoopCall> newest = new AtomicReference<>();

  /** Creates the queue for {@code loop}. */
  public LoopQueue(EventExecutor loop) {
    this.loop = loop;
  }

  /** Returns the event loop that this queue belongs to. */
  public EventExecutor loop() {
    return loop;
  }

  /** Binds this queue to the calling thread, which must be the event loop's thread. */
  public void bind() {
    CURRENT.set(this);
  }

  /** The queue of the current event loop. */
  static LoopQueue current() {
    LoopQueue queue = CURRENT.get();
    if (queue == null) {
      throw new IllegalStateException(
          "a call was started outside the event loops of this transport");
    }
    return queue;
  }

  /** Queues {@code call} to run on the loop. The call must not be in the queue already. */
  public void add(EventLoopCall call) {
    EventLoopCall before = newest.get();
    while (true) {
      call.nextInQueue = before;
      if (newest.compareAndSet(before, call)) {
        break;
      }
      before = newest.get();
    }
    if (before == null) {
      execute(this);
    }
  }

  /**
   * Queues {@code task} on the event loop, and wakes the loop if it is asleep. The task never runs
   * inline. If the loop has stopped, the task is dropped.
   */
  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      if (!loop.isShuttingDown()) {
        throw e;
      }
      // The transport has stopped, and its calls ended with their connections. If the store still
      // delivers a result, ignore it.
    }
  }

  /** Runs all queued calls. The event loop calls this method. */
  @Override
  public void run() {
    runAll(oldestFirst(newest.getAndSet(null)));
  }

  private void runAll(@Nullable EventLoopCall oldest) {
    @Nullable EventLoopCall following = oldest;
    try {
      while (following != null) {
        EventLoopCall call = following;
        // Read the link to the next call first, because this call may be queued again while it
        // runs.
        following = call.nextInQueue;
        call.nextInQueue = null;
        call.runOnLoop();
      }
    } finally {
      // If any calls remain, an exception escaped from a call's own error handling and cut the loop
      // short. Run the remaining calls in a new task.
      if (following != null) {
        EventLoopCall left = following;
        execute(() -> runAll(left));
      }
    }
  }

  private static @Nullable EventLoopCall oldestFirst(@Nullable EventLoopCall newestFirst) {
    EventLoopCall reversed = null;
    EventLoopCall call = newestFirst;
    while (call != null) {
      EventLoopCall older = call.nextInQueue;
      call.nextInQueue = reversed;
      reversed = call;
      call = older;
    }
    return reversed;
  }
}
