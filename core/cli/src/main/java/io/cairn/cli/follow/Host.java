// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The clock, the threads and the randomness of a run. A thread blocks only in {@link #await}, so a
 * simulation can decide which one runs next.
 */
@ThreadSafe
public interface Host {
  Duration FOREVER = Duration.ofDays(36_500);

  long nanos();

  /** Returns a number from 0 to {@code bound - 1}. */
  int random(int bound);

  /** Runs {@code task} on a new thread, and returns an action that interrupts it. */
  Runnable start(Runnable task);

  /** Returns whether {@code event} has completed or failed in time. */
  boolean await(CompletableFuture<?> event, Duration timeout) throws InterruptedException;

  /** Waits for {@code event}, and leaves an interrupt for the next {@link #await}. */
  void awaitUninterruptibly(CompletableFuture<Boolean> event);

  default void sleep(Duration duration) throws InterruptedException {
    var _ = await(new CompletableFuture<>(), duration);
  }

  default Duration since(long nanos) {
    return Duration.ofNanos(nanos() - nanos);
  }
}
