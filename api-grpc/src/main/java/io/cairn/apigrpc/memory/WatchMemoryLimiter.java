// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Ticker;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of all watch streams together. Stalled clients therefore cannot exhaust memory
 * or delay the events of other clients.
 *
 * <p>A message is sent in pieces. Each piece is sent after the operating system has accepted the
 * previous piece. Two kinds of data take memory meanwhile, and each kind may take half of the
 * budget:
 *
 * <ul>
 *   <li><b>Pieces</b> in the network's buffers. The size of a piece is a share of the free budget,
 *       so that stalled streams always leave memory for the others. {@link #PIECE_BYTES_MIN} bytes
 *       are always allowed, because the stream's fixed overhead is larger than that anyway.
 *   <li><b>Events</b> of messages that are partly sent. They are slices of the store's memory,
 *       which watchers of the same keys share; a shared array is counted once. When the budget is
 *       exhausted, the streams that have held their events the longest drop those events. These
 *       streams reread the events from the store when their clients continue to read. A stream that
 *       needs memory again waits in a queue; messages that fit into a piece never wait.
 * </ul>
 */
@ThreadSafe
public final class WatchMemoryLimiter {

  public static final int PIECE_BYTES_MIN = 1024;

  static final int PIECE_BYTES_MAX = 256 * 1024;

  /** A stream may use {@code 1 / SHARES} of the free output budget for its next write. */
  private static final int SHARES = 256;

  /**
   * How long a stream may keep its events in memory while other streams wait. This is long enough
   * to deliver the events to a client that keeps reading.
   */
  static final long HOLD_MILLIS = 250;

  private final long pieceBytesMax;
  private final long eventBytesMax;
  private final Ticker ticker;

  /**
   * The number of output bytes that the operating system has not accepted yet. Each event loop
   * updates this counter for its own streams.
   */
  private final AtomicLong pieceBytes = new AtomicLong();

  /** The events. The queue needs no bound, because a stream waits for one message at a time. */
  private final Budget budget = new Budget(bytes -> makeRoom(List.of(), bytes), Integer.MAX_VALUE);

  /** The arrays of the held events, each counted once. */
  private final Budget.Share arrays = budget.newShare();

  @GuardedBy("budget")
  private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();

  /** The events that are held in memory, oldest first. */
  @GuardedBy("budget")
  private final SequencedMap<Events, Held> held = new LinkedHashMap<>();

  private record Held(List<Bytes> runs, long sinceNanos) {}

  /** Creates a limiter with a budget of {@code capacity} bytes. */
  public WatchMemoryLimiter(long capacity, Ticker ticker) {
    this.pieceBytesMax = capacity / 2;
    this.eventBytesMax = capacity / 2;
    this.ticker = ticker;
  }

  /** Returns the maximum number of bytes that a stream may send in its next write. */
  public int nextPieceBytes() {
    long share = (pieceBytesMax - pieceBytes.get()) / SHARES;
    return Math.clamp(share, PIECE_BYTES_MIN, PIECE_BYTES_MAX);
  }

  /**
   * Adds {@code bytes} to the count of unsent output. The caller passes a positive number when it
   * writes, and a negative number once the operating system has accepted the write.
   */
  public void addPiece(int bytes) {
    pieceBytes.addAndGet(bytes);
  }

  /** Returns the number of output bytes that the operating system has not accepted yet. */
  long pieceBytes() {
    return pieceBytes.get();
  }

  /** The total size of the events that are in memory or are being read again. */
  long eventBytes() {
    return budget.used();
  }

  /** The events of a watch message that is too large for a single write. */
  public final class Events {
    private final EventExecutor loop;
    private final long bytes;
    private final Runnable readAgain;

    /** The memory for events that are being read again. */
    private final Budget.Share reserved = budget.newShare();

    private Events(EventExecutor loop, List<Bytes> runs, Runnable readAgain) {
      this.loop = loop;
      this.readAgain = readAgain;
      this.bytes = sizeOf(runs);
    }

    /**
     * Returns the events, or null if they are no longer in memory. Call {@link #await} to read them
     * again.
     */
    public @Nullable List<Bytes> runs() {
      synchronized (budget) {
        Held kept = held.get(this);
        // A message without events, such as a progress notification, cannot be read again.
        return bytes == 0 ? List.of() : kept == null ? null : kept.runs;
      }
    }

    /**
     * Queues a request for memory, without blocking. Once the memory is granted, the event loop
     * starts rereading the events from the store.
     */
    public void await() {
      var _ = reserved.await(bytes).thenRun(() -> loop.execute(readAgain));
      budget.checkWhileAwaited(loop, HOLD_MILLIS, budget::serve);
    }

    /** Puts the events back into memory after they have been reread from the store. */
    public void restore(List<Bytes> again) {
      synchronized (budget) {
        if (!reserved.isEnded()) {
          reserved.add(-reserved.held());
          keep(this, again);
        }
      }
    }

    /** Releases the events, which are not needed any more. */
    public void release() {
      reserved.end();
      synchronized (budget) {
        drop(this);
      }
      budget.serve();
    }
  }

  @GuardedBy("budget")
  private void keep(Events events, List<Bytes> runs) {
    held.put(events, new Held(runs, ticker.nanoTime()));
    for (Bytes run : runs) {
      if (holders.merge(run.array(), 1, Integer::sum) == 1) {
        arrays.add(run.array().length);
      }
    }
  }

  @GuardedBy("budget")
  private void drop(Events events) {
    Held dropped = held.remove(events);
    for (Bytes run : dropped == null ? List.<Bytes>of() : dropped.runs) {
      if (holders.merge(run.array(), -1, WatchMemoryLimiter::remaining) == null) {
        arrays.add(-run.array().length);
      }
    }
  }

  private static @Nullable Integer remaining(int count, int change) {
    return count + change == 0 ? null : count + change;
  }

  /**
   * Keeps a message's events in memory if the budget allows. {@code loop} is the event loop of the
   * stream that sends the message.
   *
   * @param readAgain rereads dropped events; runs on the loop when memory is available
   */
  public Events hold(EventExecutor loop, List<Bytes> runs, Runnable readAgain) {
    Events events = new Events(loop, runs, readAgain);
    synchronized (budget) {
      if (makeRoom(runs, 0)) {
        keep(events, runs);
      }
    }
    return events;
  }

  /**
   * Tries to free enough memory for the events in {@code runs} plus {@code more} bytes, by dropping
   * older events. Returns false if that is not possible yet.
   */
  private boolean makeRoom(List<Bytes> runs, long more) {
    synchronized (budget) {
      while (budget.used() > 0 && budget.used() + more + missing(runs) > eventBytesMax) {
        Map.Entry<Events, Held> oldest = held.firstEntry();
        if (oldest == null
            || ticker.nanoTime() - oldest.getValue().sinceNanos
                < TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS)) {
          return false;
        }
        drop(oldest.getKey());
      }
      return true;
    }
  }

  /** Returns the additional memory needed to hold the events in {@code runs}. */
  @GuardedBy("budget")
  private long missing(List<Bytes> runs) {
    long bytes = 0;
    Set<byte[]> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Bytes run : runs) {
      if (!holders.containsKey(run.array()) && counted.add(run.array())) {
        bytes += run.array().length;
      }
    }
    return bytes;
  }

  public static long sizeOf(List<Bytes> runs) {
    long bytes = 0;
    for (Bytes run : runs) {
      bytes += run.length();
    }
    return bytes;
  }
}
