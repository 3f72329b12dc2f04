// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts what calls hold of a limited resource, and queues the calls that need more. The queue is
 * served in order. The limiter that owns the budget decides what fits.
 *
 * <p>The limiter guards its own state with this object's lock. It must not hold that lock when it
 * calls a method that serves the queue, because waiting calls continue on that thread.
 */
@ThreadSafe
final class Budget {
  /** The usual bound of the queue. A queued request holds one flow-control window off the heap. */
  static final int WAITING_MAX = 1024;

  private record Claim(Share share, long amount, CompletableFuture<Void> granted) {}

  private final LongPredicate fits;
  private final int waitingMax;

  @GuardedBy("this")
  private final ArrayDeque<Claim> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long used;

  @GuardedBy("this")
  private long releases;

  @GuardedBy("this")
  private boolean isCheckScheduled;

  /**
   * Creates an unused budget.
   *
   * @param fits whether an amount can be granted; called under the lock
   */
  Budget(LongPredicate fits, int waitingMax) {
    this.fits = fits;
    this.waitingMax = waitingMax;
  }

  static StoreException exhausted() {
    return new StoreException(new Reason.ResponsesExhausted());
  }

  Share newShare() {
    return new Share();
  }

  synchronized long used() {
    return used;
  }

  /** How often a share has shrunk. */
  synchronized long releases() {
    return releases;
  }

  synchronized boolean isAwaited() {
    return !waiting.isEmpty();
  }

  /** Serves the queue: grants the oldest claims, as long as they fit. */
  void serve() {
    for (Claim next = grantNext(); next != null; next = grantNext()) {
      next.granted.complete(null);
    }
  }

  /** Fails {@code claim} if it is still queued, and serves the queue. */
  @SuppressWarnings("ReferenceEquality") // A future has only its identity.
  void refuse(CompletableFuture<Void> claim) {
    fail(dequeue(each -> each.granted == claim), new Reason.ResponsesExhausted());
  }

  /** Runs {@code check} periodically until the queue is empty. One check is scheduled at a time. */
  synchronized void checkWhileAwaited(EventExecutor loop, long millis, Runnable check) {
    if (isCheckScheduled || waiting.isEmpty()) {
      return;
    }
    isCheckScheduled = true;
    Runnable due =
        () -> {
          synchronized (this) {
            isCheckScheduled = false;
            if (waiting.isEmpty()) {
              return;
            }
            checkWhileAwaited(loop, millis, check);
          }
          check.run();
        };
    var _ = loop.schedule(due, millis, TimeUnit.MILLISECONDS);
  }

  private synchronized @Nullable Claim grantNext() {
    Claim first = waiting.peek();
    if (first == null || !fits.test(first.amount)) {
      return null;
    }
    first.share.add(first.amount);
    return waiting.remove();
  }

  private synchronized List<Claim> dequeue(Predicate<Claim> which) {
    List<Claim> removed = new ArrayList<>();
    waiting.removeIf(each -> which.test(each) && removed.add(each));
    return removed;
  }

  private void fail(List<Claim> claims, Reason reason) {
    claims.forEach(each -> each.granted.completeExceptionally(new StoreException(reason)));
    serve();
  }

  /** What one call holds of the budget. */
  final class Share {
    @GuardedBy("Budget.this")
    private long held;

    @GuardedBy("Budget.this")
    private boolean isEnded;

    long held() {
      synchronized (Budget.this) {
        return held;
      }
    }

    boolean isEnded() {
      synchronized (Budget.this) {
        return isEnded;
      }
    }

    /** Changes the share whether or not that fits, unless it has ended. The queue is not served. */
    void add(long amount) {
      synchronized (Budget.this) {
        if (!isEnded) {
          held += amount;
          used += amount;
          releases += amount < 0 ? 1 : 0;
        }
      }
    }

    /**
     * Adds {@code amount} once it fits and all earlier claims are served. The future fails if the
     * queue is full or the share ends.
     */
    CompletableFuture<Void> await(long amount) {
      CompletableFuture<Void> granted = new CompletableFuture<>();
      synchronized (Budget.this) {
        if (isEnded) {
          granted.completeExceptionally(new StoreException(new Reason.CallCanceled()));
        } else if (waiting.isEmpty() && fits.test(amount)) {
          add(amount);
          granted.complete(null);
        } else if (waiting.size() == waitingMax) {
          granted.completeExceptionally(exhausted());
        } else {
          waiting.add(new Claim(this, amount, granted));
        }
      }
      return granted;
    }

    /** Releases the share for good, cancels its claims, and serves the queue. */
    @SuppressWarnings("ReferenceEquality") // A share has only its identity.
    void end() {
      List<Claim> own;
      synchronized (Budget.this) {
        add(-held);
        isEnded = true;
        if (waiting.isEmpty()) {
          return;
        }
        own = dequeue(each -> each.share == this);
      }
      fail(own, new Reason.CallCanceled());
    }
  }
}
