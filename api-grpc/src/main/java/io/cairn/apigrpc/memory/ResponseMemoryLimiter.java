// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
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

  static final int WAITING_MAX = 1024;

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
  // Guarded by this.
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long used;
  private long returns;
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

  /** A call that is waiting for memory. */
  private static final class Waiting {
    private final Account account;
    private final long bytes;

    /** Whether the wait timeout restarts whenever another call releases memory. */
    private final boolean patient;

    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    private @Nullable Future<?> timeout;
    private long returnsSeen;

    private Waiting(Account account, long bytes, boolean patient) {
      this.account = account;
      this.bytes = bytes;
      this.patient = patient;
    }

    private void stopWaiting() {
      Future<?> timer = timeout;
      if (timer != null) {
        timer.cancel(false);
      }
    }
  }

  /** The memory reservation for one call's response. */
  public final class Account implements AnswerRoom {
    private final EventExecutor loop;
    // Guarded by the limiter.
    private long taken;

    /** The bytes that were granted after a wait and have not been used yet. */
    private long spare;

    private boolean ended;
    private StreamingSlots.@Nullable Slot slot;

    private Account(EventExecutor loop) {
      this.loop = loop;
    }

    @Override
    public boolean take(long bytes) {
      synchronized (ResponseMemoryLimiter.this) {
        boolean alone = used == taken;
        // The store may still be executing a write after its call has ended. Refuse memory to such
        // a write, or it could read data without any memory limit.
        if (ended) {
          return false;
        }
        if (used + bytes > (alone ? SOLE_RESPONSE_FACTOR * capacity : capacity)) {
          shortages++;
          return false;
        }
        add(bytes);
        return true;
      }
    }

    @Override
    public boolean takeInLine(long bytes) {
      synchronized (ResponseMemoryLimiter.this) {
        long missing = bytes - spare;
        if (missing > 0 && !ended && (!waiting.isEmpty() || used + missing > capacity)) {
          shortages++;
          return false;
        }
        spare = Math.max(0, -missing);
        add(Math.max(0, missing));
        return true;
      }
    }

    @Override
    public void giveBack(long bytes) {
      List<Waiting> granted;
      synchronized (ResponseMemoryLimiter.this) {
        add(-Math.min(bytes + spare, taken));
        spare = 0;
        granted = nextGranted();
      }
      grant(granted);
    }

    @Override
    public CompletionStage<Void> await(long bytesMin) {
      giveBackAll();
      // Ask for twice the minimum, because a retry with only slightly more memory would usually run
      // out again.
      long wanted = Math.min(2 * bytesMin, SOLE_RESPONSE_FACTOR * capacity);
      Waiting line = new Waiting(this, wanted, true);
      synchronized (ResponseMemoryLimiter.this) {
        if (bytesMin > SOLE_RESPONSE_FACTOR * capacity) {
          line.outcome.completeExceptionally(exhausted());
        } else {
          enter(line);
        }
      }
      return line.outcome;
    }

    @Override
    public CompletionStage<Void> awaitTurn() {
      giveBackAll();
      StreamingSlots.Slot mine;
      synchronized (ResponseMemoryLimiter.this) {
        if (ended) {
          return CompletableFuture.failedStage(new StoreException(new Reason.CallCanceled()));
        }
        mine = streamingSlots.open(loop);
        slot = mine;
      }
      return mine.await();
    }

    /**
     * Returns the streaming slot that this call has requested, or null if it has not requested one.
     */
    public StreamingSlots.@Nullable Slot slot() {
      synchronized (ResponseMemoryLimiter.this) {
        return slot;
      }
    }

    /**
     * Grows the reservation to {@code bytes}. The future completes when the memory is granted, or
     * fails as described for {@link #await}. If this account already holds some memory, the rest is
     * granted at once. Otherwise two calls could deadlock, each waiting for the other's memory.
     */
    public CompletableFuture<Void> claim(long bytes) {
      Waiting claim;
      giveBack(0); // Releases the unused part of an earlier grant.
      synchronized (ResponseMemoryLimiter.this) {
        long missing = Math.max(0, bytes - taken);
        claim = new Waiting(this, missing, false);
        if (taken > 0) {
          add(missing);
          claim.outcome.complete(null);
        } else if (missing > SOLE_RESPONSE_FACTOR * capacity) {
          claim.outcome.completeExceptionally(exhausted());
        } else {
          enter(claim);
        }
      }
      return claim.outcome;
    }

    /** Grants the reservation of {@code next}, or queues it. */
    private void enter(Waiting next) {
      if (ended) {
        next.outcome.completeExceptionally(new StoreException(new Reason.CallCanceled()));
      } else if (waiting.isEmpty() && fits(next.bytes)) {
        give(next);
        next.outcome.complete(null);
      } else if (waiting.size() == WAITING_MAX) {
        shortages++;
        next.outcome.completeExceptionally(exhausted());
      } else {
        shortages++;
        next.returnsSeen = returns;
        next.timeout = loop.schedule(() -> timedOut(next), WAIT_SECONDS, TimeUnit.SECONDS);
        waiting.add(next);
      }
    }

    /** Whether this call has reserved no memory. */
    public boolean isEmpty() {
      synchronized (ResponseMemoryLimiter.this) {
        return taken == 0;
      }
    }

    /** Releases the reservation, because the call and its response have ended. */
    public void end() {
      List<Waiting> own = new ArrayList<>();
      List<Waiting> granted;
      StreamingSlots.Slot mine;
      synchronized (ResponseMemoryLimiter.this) {
        add(-taken);
        ended = true;
        waiting.removeIf(other -> isMine(other) && own.add(other));
        granted = nextGranted();
        mine = slot;
      }
      for (Waiting gone : own) {
        gone.stopWaiting();
        gone.outcome.completeExceptionally(new StoreException(new Reason.CallCanceled()));
      }
      grant(granted);
      if (mine != null) {
        mine.end();
      }
    }

    @SuppressWarnings("ReferenceEquality") // Accounts are compared by identity.
    private boolean isMine(Waiting other) {
      return other.account == this;
    }

    private void add(long bytes) {
      if (!ended) {
        taken += bytes;
        used += bytes;
        returns += bytes < 0 ? 1 : 0;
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
  public synchronized long shortages() {
    return shortages;
  }

  /** Whether any call is waiting for memory. */
  public synchronized boolean isAwaited() {
    return !waiting.isEmpty();
  }

  private boolean fits(long bytes) {
    return used + Math.max(1, bytes) <= (used == 0 ? SOLE_RESPONSE_FACTOR * capacity : capacity);
  }

  private static void give(Waiting next) {
    next.account.add(next.bytes);
    next.account.spare = next.patient ? next.bytes : 0;
  }

  /** Dequeues and returns the calls whose reservations can be granted now. */
  private List<Waiting> nextGranted() {
    List<Waiting> granted = List.of();
    for (Waiting next = waiting.peek(); next != null && fits(next.bytes); next = waiting.peek()) {
      waiting.remove();
      give(next);
      if (granted.isEmpty()) {
        granted = new ArrayList<>();
      }
      granted.add(next);
    }
    return granted;
  }

  private static void grant(List<Waiting> granted) {
    for (Waiting claim : granted) {
      claim.stopWaiting();
      claim.outcome.complete(null);
    }
  }

  /**
   * Handles the timeout of a queued call. The timeout restarts if the call is allowed to keep
   * waiting and other calls have released memory. Otherwise the call fails.
   */
  private void timedOut(Waiting line) {
    List<Waiting> granted;
    synchronized (this) {
      if (line.patient && line.returnsSeen != returns && waiting.contains(line)) {
        line.returnsSeen = returns;
        line.timeout =
            line.account.loop.schedule(() -> timedOut(line), WAIT_SECONDS, TimeUnit.SECONDS);
        return;
      }
      if (!waiting.remove(line)) {
        return;
      }
      granted = nextGranted();
    }
    line.outcome.completeExceptionally(exhausted());
    grant(granted);
  }

  static StoreException exhausted() {
    return new StoreException(new Reason.ResponsesExhausted());
  }
}
