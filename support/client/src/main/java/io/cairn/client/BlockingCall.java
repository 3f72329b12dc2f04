// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A call whose tasks run on the thread that waits for the call's result. That thread also ends the
 * call.
 */
@ThreadSafe
final class BlockingCall implements Caller.Call, AutoCloseable {
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * Waits for a task and runs it. If the deadline passes first, this method ends the call. The
   * request is then still in flight, so later invocations ignore the deadline and wait until a task
   * arrives.
   */
  void runNextTask(long deadlineNanos) throws InterruptedException {
    Runnable task =
        ended()
            ? tasks.take()
            : tasks.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    if (task == null) {
      close();
    } else {
      task.run();
    }
  }

  /** Makes {@link #runNextTask} return. */
  void wake() {
    tasks.add(() -> {});
  }

  @Override
  public boolean ended() {
    return ended.isDone();
  }

  @Override
  public void onEnd(Runnable action) {
    var _ = ended.thenRun(action);
  }

  @Override
  public AnswerRoom room() {
    return AnswerRoom.UNBOUNDED;
  }

  @Override
  public Executor executor() {
    return tasks::add;
  }

  @Override
  public void close() {
    ended.complete(null);
  }
}
