// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of large responses, from the time the store reads them until they are written
 * to the socket.
 *
 * <p>The store collects a large response on the heap, and the transport buffers all of it, no
 * matter how slowly the client reads. Without a limit, a few clients could exhaust memory by
 * requesting large ranges and never reading them. So each call has a reservation, called an {@link
 * Account}. The store reserves memory while it collects a result. Memory for any other large
 * response is reserved before the response is encoded. Everything is released when the stream has
 * ended. Bytes are counted once, although for a moment they are both on the heap and in buffers.
 * Small responses are not counted, because counting would only make them wait for large ones.
 *
 * <p>If there is not enough memory, there are three cases:
 *
 * <ul>
 *   <li>A range in key order is sent in parts and needs no reservation. {@link StreamingSlots}
 *       decides when sending starts.
 *   <li>Any other read is aborted, releases its memory, and waits in the queue. The read then
 *       restarts with twice as much memory as it last needed. A read may use twice the budget if no
 *       other read is in flight; a larger read is always refused. A read stays queued until its
 *       client gives up or earlier calls stop making progress.
 *   <li>A response that is already complete waits in the same queue. The wait has a timeout,
 *       because the response occupies memory meanwhile. After the timeout, the response is refused.
 * </ul>
 *
 * <p>A call that holds memory never waits, so there is no deadlock. The queue is served in order;
 * only writes bypass it, because a write cannot be restarted to produce its result again. An unread
 * response is discarded when other calls need the memory; see {@code StalledClientCheck}.
 */
@ThreadSafe
public final class ResponseMemoryLimiter {

  /** Responses of up to this size do not count against the memory budget. */
  public static final int SMALL_BYTES = 64 * 1024;

  /**
   * A response may be this many times as large as the budget, provided that no other response is in
   * flight.
   */
  private static final int SOLE_RESPONSE_FACTOR = 2;

  private static final long WAIT_SECONDS = 10;

  /** The maximum number of concurrent multi-part responses, however large the budget is. */
  private static final int SLOTS_MAX = 16;

  private final long capacity;
  private final long stalledMillis;
  private final StreamingSlots streamingSlots;
  private final Budget budget = new Budget(this::fits, Budget.WAITING_MAX);

  @GuardedBy("budget")
  private long shortages;

  /**
   * Creates a limiter with a budget of {@code capacity} bytes.
   *
   * @param stalledMillis see {@code GrpcSettings}
   */
  public ResponseMemoryLimiter(long capacity, long stalledMillis) {
    this.capacity = capacity;
    this.stalledMillis = stalledMillis;
    // Each call needs memory for two response parts: one is read from the store while the other is
    // written to the client.
    long atOnce = capacity / (2 * LongRangeResult.PART_BYTES);
    this.streamingSlots = new StreamingSlots(Math.clamp(atOnce, 1, SLOTS_MAX), stalledMillis);
  }

  /** The memory reservation for one call's response. */
  public final class Account implements AnswerRoom {
    private final EventExecutor loop;
    private final Budget.Share share = budget.newShare();

    /** The bytes that the call uses. After a wait, its share can be larger. */
    @GuardedBy("budget")
    private long inUse;

    @GuardedBy("budget")
    private StreamingSlots.@Nullable Slot slot;

    private Account(EventExecutor loop) {
      this.loop = loop;
    }

    @Override
    public boolean take(long bytes) {
      synchronized (budget) {
        // The store may still be executing a write after its call has ended. Refuse memory to such
        // a write, or it could read data without any memory limit.
        if (share.isEnded()) {
          return false;
        }
        if (budget.used() + bytes > limit(budget.used() == share.held())) {
          shortages++;
          return false;
        }
        inUse += bytes;
        share.add(bytes);
        return true;
      }
    }

    @Override
    public boolean takeInLine(long bytes) {
      synchronized (budget) {
        long missing = inUse + bytes - share.held();
        if (missing > 0
            && !share.isEnded()
            && (budget.isAwaited() || budget.used() + missing > capacity)) {
          shortages++;
          return false;
        }
        inUse += bytes;
        share.add(Math.max(0, missing));
        return true;
      }
    }

    @Override
    public void giveBack(long bytes) {
      synchronized (budget) {
        inUse = Math.max(0, Math.min(inUse, share.held()) - bytes);
        share.add(inUse - share.held());
      }
      budget.serve();
    }

    @Override
    public CompletionStage<Void> await(long bytesMin) {
      giveBackAll();
      // Ask for twice the minimum, because a retry with only slightly more memory would usually run
      // out again.
      return bytesMin > limit(true)
          ? CompletableFuture.failedFuture(Budget.exhausted())
          : enter(Math.min(2 * bytesMin, limit(true)), true);
    }

    @Override
    public CompletionStage<Void> awaitTurn() {
      giveBackAll();
      StreamingSlots.Slot mine = streamingSlots.open(loop);
      synchronized (budget) {
        if (share.isEnded()) {
          return CompletableFuture.failedStage(new StoreException(new Reason.CallCanceled()));
        }
        slot = mine;
      }
      return mine.await();
    }

    /**
     * Returns the streaming slot that this call has requested, or null if it has not requested one.
     */
    public StreamingSlots.@Nullable Slot slot() {
      synchronized (budget) {
        return slot;
      }
    }

    /**
     * Grows the reservation to {@code bytes}. The future completes when the memory is granted, or
     * fails as described for {@link #await}. If this account already holds some memory, the rest is
     * granted at once. Otherwise two calls could deadlock, each waiting for the other's memory.
     */
    public CompletableFuture<Void> claim(long bytes) {
      giveBack(0); // Releases the unused part of an earlier grant.
      synchronized (budget) {
        inUse = Math.max(inUse, bytes);
        if (share.held() > 0) {
          share.add(inUse - share.held());
          return CompletableFuture.completedFuture(null);
        }
        return bytes > limit(true)
            ? CompletableFuture.failedFuture(Budget.exhausted())
            : enter(bytes, false);
      }
    }

    /**
     * Waits for memory until the timeout.
     *
     * @param isPatient whether the timeout restarts if other calls have released memory meanwhile
     */
    private CompletableFuture<Void> enter(long bytes, boolean isPatient) {
      synchronized (budget) {
        CompletableFuture<Void> granted = share.await(bytes);
        if (granted.state() != Future.State.SUCCESS && !share.isEnded()) {
          shortages++;
        }
        refuseLater(granted, isPatient);
        return granted;
      }
    }

    private void refuseLater(CompletableFuture<Void> granted, boolean isPatient) {
      if (granted.isDone()) {
        return;
      }
      long releases = budget.releases();
      Runnable timedOut =
          () -> {
            if (isPatient && budget.releases() != releases) {
              refuseLater(granted, true);
            } else {
              budget.refuse(granted);
            }
          };
      Future<?> timer = loop.schedule(timedOut, WAIT_SECONDS, TimeUnit.SECONDS);
      var _ = granted.whenComplete((_, _) -> timer.cancel(false));
    }

    /** Whether this call has reserved no memory. */
    public boolean isEmpty() {
      return share.held() == 0;
    }

    /** Releases the reservation, because the call and its response have ended. */
    public void end() {
      share.end();
      StreamingSlots.Slot mine = slot();
      if (mine != null) {
        mine.end();
      }
    }
  }

  /** Opens a memory reservation for a call that runs on {@code loop}. */
  public Account open(EventExecutor loop) {
    return new Account(loop);
  }

  /**
   * The timeout for a client that has stopped reading. After this time, its response is discarded
   * if other calls need the memory. Detection can take up to 1.5 times the timeout.
   */
  public long stalledMillis() {
    return stalledMillis;
  }

  /** How many reservations could not be granted at once. */
  public long shortages() {
    synchronized (budget) {
      return shortages;
    }
  }

  /** Whether any call is waiting for memory. */
  public boolean isAwaited() {
    return budget.isAwaited();
  }

  private boolean fits(long bytes) {
    return budget.used() + Math.max(1, bytes) <= limit(budget.used() == 0);
  }

  private long limit(boolean isAlone) {
    return isAlone ? SOLE_RESPONSE_FACTOR * capacity : capacity;
  }
}
