// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lane that is created on first use, so that a member starts only the threads that it needs.
 *
 * <p>This class is not a {@link Lane}, because a {@link Scheduler} accepts only the lanes that it
 * has created. Pass the result of {@link #get} to the scheduler.
 */
@ThreadSafe
public final class LazyLane implements Supplier<Lane> {
  private final Scheduler scheduler;
  private final String name;

  // This field is written once under the lock, and is read without the lock.
  private volatile @Nullable Lane lane;

  /** Creates the holder. The lane itself is obtained from {@code scheduler} on first use. */
  public LazyLane(Scheduler scheduler, String name) {
    this.scheduler = scheduler;
    this.name = name;
  }

  /** Returns the lane, and creates it if this is the first call. */
  @Override
  public Lane get() {
    Lane existing = lane;
    return existing != null ? existing : create();
  }

  /** Submits {@code task} to the lane. */
  public void execute(Runnable task) {
    get().execute(task);
  }

  /** Whether the lane has been created. If it has not, no task has been submitted. */
  public synchronized boolean isCreated() {
    return lane != null;
  }

  private synchronized Lane create() {
    if (lane == null) {
      lane = scheduler.lane(name);
    }
    return lane;
  }
}
