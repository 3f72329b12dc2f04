// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.harness.SyncTrap;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Slows down all disk syncs made by one process. Syncs from different threads can still overlap, as
 * they do on a cloud volume.
 */
final class SlowDisk {
  /** The background thread checks at least this often whether the process has exited. */
  private static final long IDLE_NANOS = 100_000_000;

  private record Sync(long id, long dueNanos) {}

  // The time added to each sync. The benchmark writes this field, and the disk's thread reads it.
  private volatile Duration delay;

  SlowDisk(Duration delay) {
    this.delay = delay;
  }

  /** Sets the delay for the syncs that begin after this call. */
  void delayBy(Duration changed) {
    delay = changed;
  }

  /**
   * Starts a process that uses this slow disk. For as long as the process runs, a background thread
   * delays each of its syncs.
   */
  Process start(ProcessBuilder builder) throws IOException {
    CompletableFuture<Process> started = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("slow-disk")
        .daemon()
        .start(() -> {
          try (SyncTrap trap = SyncTrap.forChildren()) {
            Process process = builder.start();
            started.complete(process);
            delaySyncs(trap, process);
          } catch (IOException | RuntimeException e) {
            started.completeExceptionally(e);
          }
        });
    try {
      return started.join();
    } catch (CompletionException e) {
      throw new IOException("cannot start a process on a slow disk: " + e.getCause(), e);
    }
  }

  private void delaySyncs(SyncTrap trap, Process process) {
    Queue<Sync> waiting = new PriorityQueue<>(Comparator.comparingLong(Sync::dueNanos));
    while (process.isAlive()) {
      Sync first = waiting.peek();
      long nanos = first == null ? IDLE_NANOS : first.dueNanos() - System.nanoTime();
      if (nanos <= 0) {
        trap.release(waiting.remove().id());
      } else {
        trap.await(nanos)
            .ifPresent(
                held -> waiting.add(new Sync(held.id(), System.nanoTime() + delay.toNanos())));
      }
    }
  }
}
