// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that large requests use. A request counts from the time its first byte reaches
 * the heap until its response is ready.
 *
 * <p>A large request needs a reservation, called a {@link Place}. The reservation is granted from
 * the budget, or waits in a queue. While the reservation is queued, {@code RequestReader} keeps the
 * client from sending the rest of the request. So the requests of any number of clients never
 * exceed the budget. If {@link Budget#WAITING_MAX} requests are queued already, further ones are
 * refused. Small requests need no reservation and never wait.
 *
 * <p>The queue is served in order. A request that is larger than the budget is admitted when no
 * other request holds a reservation.
 */
@ThreadSafe
public final class RequestMemoryLimiter {

  /** The size up to which requests need no reservation. */
  public static final int SMALL_BYTES = 64 * 1024;

  private final long capacity;
  private final long stalledMillis;
  private final Budget budget = new Budget(this::fits, Budget.WAITING_MAX);

  /**
   * Creates a limiter with a budget of {@code capacity} bytes.
   *
   * @param stalledMillis see {@code GrpcSettings}
   */
  public RequestMemoryLimiter(long capacity, long stalledMillis) {
    this.capacity = capacity;
    this.stalledMillis = stalledMillis;
  }

  /**
   * How long a client may stall before it loses its reservation. The timeout applies only while
   * other requests are queued.
   */
  public long stalledMillis() {
    return stalledMillis;
  }

  /** The memory reservation of one request, which is either granted or queued. */
  public static final class Place {
    private final Budget.Share share;
    private final CompletableFuture<Void> granted;

    private Place(Budget.Share share, long bytes) {
      this.share = share;
      this.granted = share.await(bytes);
    }

    /** Whether the reservation has been granted. */
    public boolean isTaken() {
      return granted.state() == Future.State.SUCCESS;
    }

    /**
     * Releases the memory, or cancels the reservation if it is still queued. Any thread may call
     * this method, any number of times.
     */
    public void giveBack() {
      share.end();
    }
  }

  /**
   * Reserves {@code bytes} for a request, which may have to wait. Returns null if the queue is
   * full.
   *
   * @param whenTaken runs on any thread, and only if the reservation was not granted at once
   */
  public @Nullable Place enter(long bytes, Runnable whenTaken) {
    synchronized (budget) {
      Place place = new Place(budget.newShare(), bytes);
      if (!place.granted.isDone()) {
        var _ = place.granted.thenRun(whenTaken);
      }
      return place.granted.isCompletedExceptionally() ? null : place;
    }
  }

  /** Whether any request is waiting for memory. */
  public boolean isAwaited() {
    return budget.isAwaited();
  }

  private boolean fits(long bytes) {
    return budget.used() == 0 || budget.used() + bytes <= capacity;
  }
}
