// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that large requests use. A request counts from the time its first byte reaches
 * the heap until its response is ready.
 *
 * <p>A large request needs a reservation, called a {@link Place}. The reservation is granted from
 * the budget, or waits in a queue. While the reservation is queued, {@code RequestReader} keeps the
 * client from sending the rest of the request. So the requests of any number of clients never
 * exceed the budget. If {@link #WAITING_MAX} requests are queued already, further ones are refused.
 * Small requests need no reservation and never wait.
 *
 * <p>The queue is served in order. A request that is larger than the budget is admitted when no
 * other request holds a reservation.
 */
@ThreadSafe
public final class RequestMemoryLimiter {

  /** The size up to which requests need no reservation. */
  public static final int SMALL_BYTES = 64 * 1024;

  /**
   * The maximum number of queued requests. Each queued request holds one flow-control window of
   * data off-heap.
   */
  static final int WAITING_MAX = 1024;

  private final long capacity;
  private final long stalledMillis;
  // Guarded by this.
  private final ArrayDeque<Place> waiting = new ArrayDeque<>();
  private long used;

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
  public final class Place {
    private final long bytes;
    private final Runnable whenTaken;
    // Guarded by the limiter.
    private boolean taken;
    private boolean ended;

    private Place(long bytes, Runnable whenTaken) {
      this.bytes = bytes;
      this.whenTaken = whenTaken;
    }

    /** Whether the reservation has been granted. */
    public boolean isTaken() {
      synchronized (RequestMemoryLimiter.this) {
        return taken;
      }
    }

    /**
     * Releases the memory, or cancels the reservation if it is still queued. Any thread may call
     * this method, any number of times.
     */
    public void giveBack() {
      List<Place> next;
      synchronized (RequestMemoryLimiter.this) {
        if (ended) {
          return;
        }
        ended = true;
        if (taken) {
          used -= bytes;
        } else {
          waiting.remove(this);
        }
        next = nextTaken();
      }
      for (Place place : next) {
        place.whenTaken.run();
      }
    }
  }

  /**
   * Reserves {@code bytes} for a request, which may have to wait. Returns null if the queue is
   * full.
   *
   * @param whenTaken runs on any thread, and only if the reservation was not granted at once
   */
  public synchronized @Nullable Place enter(long bytes, Runnable whenTaken) {
    Place place = new Place(bytes, whenTaken);
    if (waiting.isEmpty() && fits(place)) {
      take(place);
    } else if (waiting.size() == WAITING_MAX) {
      return null;
    } else {
      waiting.add(place);
    }
    return place;
  }

  /** Whether any request is waiting for memory. */
  public synchronized boolean isAwaited() {
    return !waiting.isEmpty();
  }

  private boolean fits(Place place) {
    return used == 0 || used + place.bytes <= capacity;
  }

  private void take(Place place) {
    place.taken = true;
    used += place.bytes;
  }

  /** Dequeues and returns the reservations that can be granted now. */
  private List<Place> nextTaken() {
    List<Place> next = List.of();
    for (Place first = waiting.peek(); first != null && fits(first); first = waiting.peek()) {
      waiting.remove();
      take(first);
      if (next.isEmpty()) {
        next = new ArrayList<>();
      }
      next.add(first);
    }
    return next;
  }
}
