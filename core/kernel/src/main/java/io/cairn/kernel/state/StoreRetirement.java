// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.List;

/**
 * Closes each retired store once it is unused. A read, backup or hash that began before the store
 * was retired may still be using it. This class polls the store until they have finished, which
 * adds no cost to reads.
 */
@ThreadSafe
public final class StoreRetirement {
  private static final long CHECK_NANOS = 50_000_000;

  private record Retired(StateStore store, Runnable closed) {}

  private final Scheduler scheduler;
  private final Lane lane;

  // The stores that are waiting to be closed. Installing a snapshot retires the old store, which
  // stays in this list while a long-running read uses it.
  @GuardedBy("this")
  private final List<Retired> retired = new ArrayList<>();

  @GuardedBy("this")
  private boolean isCheckScheduled;

  /**
   * Creates an instance that runs on {@code lane}. It periodically checks the retired stores and
   * closes the unused ones.
   */
  public StoreRetirement(Scheduler scheduler, Lane lane) {
    this.scheduler = scheduler;
    this.lane = lane;
  }

  /** Closes {@code store} when it is unused, and then runs {@code closed}. */
  public void closeWhenUnused(StateStore store, Runnable closed) {
    synchronized (this) {
      retired.add(new Retired(store, closed));
      if (isCheckScheduled) {
        return;
      }
      isCheckScheduled = true;
    }
    lane.execute(this::check);
  }

  /** Closes the remaining stores at shutdown, after the last read. */
  public void close() {
    closeUnused();
  }

  private void check() {
    closeUnused();
    synchronized (this) {
      isCheckScheduled = !retired.isEmpty();
      if (isCheckScheduled) {
        var _ = scheduler.after(CHECK_NANOS, lane, this::check);
      }
    }
  }

  private void closeUnused() {
    List<Retired> unused = new ArrayList<>();
    synchronized (this) {
      retired.removeIf(one -> one.store().isUnused() && unused.add(one));
    }
    for (Retired one : unused) {
      one.store().close();
      one.closed().run();
    }
  }
}
