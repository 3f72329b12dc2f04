// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Log;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of one client, apart from its event loop. None needs the scheduler of virtual
 * threads, which the application can occupy.
 */
@ThreadSafe
final class Threads {
  private static final long CLOSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final TimerThread timer = new TimerThread();
  private final Workers listeners = new Workers("cairn-client-listener", timer);
  private final Workers background = new Workers("cairn-client-worker", timer);
  private final Log log = new Log(background);

  static Thread platform(String name, Runnable task) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .inheritInheritableThreadLocals(false)
        .unstarted(task);
  }

  /** Tells the application of a loss on a new thread, so that the notice waits for nothing. */
  static void notice(Runnable task) {
    platform("cairn-client-notice", task).start();
  }

  TimerThread timer() {
    return timer;
  }

  Executor listeners() {
    return listeners;
  }

  /** Runs the client's own tasks that may block. */
  Executor background() {
    return background;
  }

  Log log() {
    return log;
  }

  /** Stops the threads, and waits briefly for them. One that runs a listener may take longer. */
  void close() {
    long deadlineNanos = System.nanoTime() + CLOSE_NANOS_MAX;
    join(listeners.close(), deadlineNanos);
    join(background.close(), deadlineNanos);
    join(timer.close().stream().toList(), deadlineNanos);
  }

  private static void join(List<Thread> threads, long deadlineNanos) {
    try {
      for (Thread thread : threads) {
        if (!thread.equals(Thread.currentThread())) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The threads exit nevertheless.
    }
  }
}
