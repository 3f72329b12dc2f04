// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timeout whose clock can be stopped. It starts paused.
 *
 * <p><b>Threads.</b> The event loop that runs the action.
 */
final class PausableTimeout {
  private final EventExecutor loop;
  private final Runnable action;
  private long remainingNanos;
  private long resumedNanos;
  private @Nullable Future<?> timer;

  /**
   * Creates a timeout that runs {@code action} after {@code nanos}, not counting the time spent
   * paused.
   */
  PausableTimeout(EventExecutor loop, long nanos, Runnable action) {
    this.loop = loop;
    this.remainingNanos = nanos;
    this.action = action;
  }

  void resume() {
    if (timer == null) {
      resumedNanos = loop.ticker().nanoTime();
      timer = loop.schedule(action, remainingNanos, TimeUnit.NANOSECONDS);
    }
  }

  void pause() {
    Future<?> running = timer;
    if (running != null) {
      timer = null;
      running.cancel(false);
      remainingNanos -= loop.ticker().nanoTime() - resumedNanos;
    }
  }
}
