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
 * A synchronous call. While the calling thread waits for the result, it runs the call's tasks. The
 * same thread ends the call.
 */
@ThreadSafe
final class BlockingCall implements Caller.Call, AutoCloseable {
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * Waits for a task and runs it. If the deadline passes first, this method marks the call as ended
   * and returns. Later invocations ignore the deadline, because the request is still in flight and
   * its tasks must still be run.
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
    var unused = ended.thenRun(action);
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
