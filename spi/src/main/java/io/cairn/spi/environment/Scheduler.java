// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/** Creates lanes and runs delayed tasks (X2-X4). */
@ThreadSafe
public interface Scheduler {
  /** Creates a lane. Names should be unique, but need not be. */
  Lane lane(String name);

  /** Runs {@code task} on {@code lane} once at least {@code delayNanos} have passed. */
  Cancellable after(long delayNanos, Lane lane, Runnable task);

  /** The number of threads over which a part should spread work that is bound by the processors. */
  default int parallelism() {
    return 2;
  }

  /** A handle for cancelling a delayed task. */
  @ThreadSafe
  interface Cancellable {
    /** Cancels the task, unless it has already started. */
    void cancel();
  }
}
