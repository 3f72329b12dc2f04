// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import io.cairn.cli.follow.Host;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Runs blocking code in virtual time. A thread runs only while an event waits for it, so a seed
 * fixes the whole run.
 */
final class SimulatedHost implements Host {
  private static final class Strand {
    final Semaphore resumed = new Semaphore(0);
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    boolean isInterrupted;
  }

  private final World world;
  private final Semaphore yielded = new Semaphore(0);
  private Strand current = new Strand();
  private long pausedUntilNanos;

  SimulatedHost(World world) {
    this.world = world;
    pausedUntilNanos = world.queue.now();
  }

  /** Suspends all threads, as SIGSTOP does. */
  void pause(Duration time) {
    pausedUntilNanos = nanos() + time.toNanos();
  }

  @Override
  public long nanos() {
    return world.queue.now();
  }

  @Override
  public int random(int bound) {
    return world.dice.below(bound);
  }

  @Override
  public Runnable start(Runnable task) {
    var strand = new Strand();
    Thread.startVirtualThread(() -> {
      strand.resumed.acquireUninterruptibly();
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        world.require(false, "a thread has failed: " + e + ", caused by " + e.getCause());
      } finally {
        yielded.release();
      }
    });
    resume(strand);
    return () -> {
      strand.isInterrupted = true;
      strand.woken.complete(true);
    };
  }

  @Override
  public boolean await(CompletableFuture<?> event, Duration timeout) throws InterruptedException {
    if (!current.isInterrupted && !event.isDone()) {
      suspend(event, timeout);
    }
    if (current.isInterrupted) {
      current.isInterrupted = false;
      throw new InterruptedException();
    }
    return event.isDone();
  }

  @Override
  public void awaitUninterruptibly(CompletableFuture<Boolean> event) {
    while (!event.isDone()) {
      suspend(event, FOREVER);
    }
    var _ = event.join();
  }

  private void suspend(CompletableFuture<?> event, Duration timeout) {
    Strand strand = current;
    var woken = new CompletableFuture<Boolean>();
    strand.woken = woken;
    var _ = woken.thenRun(() -> resume(strand));
    var _ = event.whenComplete((_, _) -> woken.complete(true));
    if (timeout.toDays() == 0) {
      world.after(timeout, () -> woken.complete(true));
    }
    yielded.release();
    strand.resumed.acquireUninterruptibly();
  }

  private void resume(Strand strand) {
    world.after(
        Duration.ofNanos(pausedUntilNanos - nanos()),
        () -> {
          current = strand;
          strand.resumed.release();
          yielded.acquireUninterruptibly();
        });
  }
}
