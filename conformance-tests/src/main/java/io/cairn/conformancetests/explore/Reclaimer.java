// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** Reclaims space during each step of a race. */
final class Reclaimer implements Rivals {
  private final int callsPerStep;
  private final Semaphore wanted = new Semaphore(0);
  private final Semaphore begun = new Semaphore(0);
  private final Task task;

  /** Set by the writer, and read by the reclaiming thread. */
  private volatile boolean closed;

  Reclaimer(Runnable reclaim, int callsPerStep) {
    this.callsPerStep = callsPerStep;
    task =
        new Task(() -> {
          for (wanted.acquireUninterruptibly(); !closed; wanted.acquireUninterruptibly()) {
            begun.release();
            reclaim.run();
          }
        });
  }

  /** Waits only briefly for a new reclaim, because one that is still running serves as well. */
  @Override
  public void beforeStep() {
    begun.drainPermits();
    wanted.drainPermits();
    wanted.release(callsPerStep);
    var _ = Uninterruptibles.tryAcquireUninterruptibly(begun, Duration.ofMillis(5));
  }

  @Override
  public void close() {
    closed = true;
    wanted.release();
    task.join();
  }
}
