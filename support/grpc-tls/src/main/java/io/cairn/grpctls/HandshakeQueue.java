// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.util.concurrent.Ticker;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queues the slow steps of TLS handshakes until a thread is free. Steps run in arrival order unless
 * the wait becomes long.
 *
 * <p>Under overload, arrival order would make every client wait so long that it times out. The work
 * of signing their handshakes would be wasted. So as soon as the oldest step has waited for {@link
 * #LIFO_THRESHOLD_NANOS}, the newest is taken first (LIFO). A handshake that has begun then
 * finishes quickly, and the older steps run when threads are free.
 */
final class HandshakeQueue extends LinkedBlockingDeque<Runnable> {
  private static final long serialVersionUID = 1;

  /**
   * The queue switches to last-in, first-out order once the oldest handshake step has waited this
   * long. The value is half of the shortest connect timeout that common clients such as etcdctl
   * use.
   */
  static final long LIFO_THRESHOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final transient Ticker clock;

  HandshakeQueue(Ticker clock) {
    this.clock = clock;
  }

  private record Step(Runnable task, long arrival) implements Runnable {
    @Override
    public void run() {
      task.run();
    }
  }

  @Override
  public boolean offer(Runnable task) {
    return offerLast(new Step(task, clock.nanoTime()));
  }

  /** Removes {@code task} if it is still queued. */
  void withdraw(Runnable task) {
    for (Runnable queued : this) {
      if (queued instanceof Step step && step.task().equals(task)) {
        remove(queued);
        return;
      }
    }
  }

  @Override
  public Runnable take() throws InterruptedException {
    return preferred(takeFirst());
  }

  @Override
  public @Nullable Runnable poll(long time, TimeUnit unit) throws InterruptedException {
    Runnable oldest = pollFirst(time, unit);
    return oldest == null ? null : preferred(oldest);
  }

  /**
   * Chooses the handshake step to run next. This is normally {@code oldest}, which has just been
   * dequeued. If that step has waited too long, it is put back and the newest step is chosen.
   */
  private Runnable preferred(Runnable oldest) {
    if (oldest instanceof Step step && clock.nanoTime() - step.arrival() > LIFO_THRESHOLD_NANOS) {
      Runnable newest = pollLast();
      if (newest != null) {
        addFirst(oldest);
        return newest;
      }
    }
    return oldest;
  }
}
