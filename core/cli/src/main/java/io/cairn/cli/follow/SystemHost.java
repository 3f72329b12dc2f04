// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The host of a real run. */
final class SystemHost implements Host {
  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  @Override
  public Runnable start(Runnable task) {
    return Thread.ofPlatform().name("cairn-follow").daemon().start(task)::interrupt;
  }

  @Override
  public boolean await(CompletableFuture<?> event, Duration timeout) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      var _ = event.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException _) {
      return event.isDone(); // The caller takes a failure from the event.
    }
  }

  @Override
  public void awaitUninterruptibly(CompletableFuture<Boolean> event) {
    var _ = event.join();
  }
}
