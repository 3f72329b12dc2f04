// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many logins may be replicating a token at the same time. Further logins wait in a
 * queue.
 *
 * <p>After an election all clients may log in at once. If a thousand tokens were proposed together,
 * they would fill the batches that also carry other clients' puts. Each put would then take as long
 * as all the logins together.
 */
@ThreadSafe
final class LoginQueue {
  /**
   * The maximum number of logins in flight. The limit is low enough to have little effect on other
   * traffic, but still permits thousands of logins a second.
   */
  static final int RUNNING_MAX = 16;

  /** The memory used by a queued login, excluding the user name and password. */
  static final int LOGIN_BYTES = 128;

  private static final long BYTES_MIN = 128 << 10;

  private final long bytesMax;

  // Guarded by this.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private long bytes;
  private int running;
  private boolean starting;

  LoginQueue(long bytesMax) {
    this.bytesMax = Math.max(BYTES_MIN, bytesMax);
  }

  /**
   * Runs {@code login} when it reaches the head of the queue, unless the client's call has ended by
   * then.
   *
   * @param requestBytes the memory used by the user name and password
   */
  <R> CompletableFuture<R> run(
      Caller caller, long requestBytes, Supplier<CompletableFuture<R>> login) {
    CompletableFuture<R> result = new CompletableFuture<>();
    long charged = LOGIN_BYTES + requestBytes;
    synchronized (this) {
      if (!waiting.isEmpty() && bytes + charged > bytesMax) {
        return StoreFutures.refused(new Reason.TooManyRequests());
      }
      bytes += charged;
      waiting.add(() -> {
        var _ = result.whenComplete((_, _) -> ended(charged));
        StoreFutures.run(
            result,
            () ->
                StoreFutures.relay(
                    caller.call().ended()
                        ? StoreFutures.refused(new Reason.RequestCanceled())
                        : login.get(),
                    result));
      });
    }
    startNext();
    return result;
  }

  private void ended(long charged) {
    synchronized (this) {
      bytes -= charged;
      running--;
    }
    startNext();
  }

  /**
   * Starts queued logins up to the limit. A login that completes immediately calls this method
   * again. To avoid recursion, the method returns at once if it is already running.
   */
  private void startNext() {
    for (Runnable next = next(true); next != null; next = next(false)) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable next(boolean isFirst) {
    if (isFirst && starting) {
      return null;
    }
    starting = running < RUNNING_MAX && !waiting.isEmpty();
    if (!starting) {
      return null;
    }
    running++;
    return waiting.remove();
  }
}
