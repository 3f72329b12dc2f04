// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.environment.OnLane;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the deadlines of the calls on one connection.
 *
 * <p>Nearly every call has a deadline, and completes long before the deadline. The calls are
 * therefore kept in an unordered list, and one timer waits for the earliest deadline seen. When the
 * timer fires, the list is scanned for expired calls. For example, if all timeouts are five
 * seconds, there is one scan every five seconds. No call needs its own timer.
 */
@OnLane("event loop of the connection")
public final class CallDeadlines {
  /**
   * The minimum time between two scans. A call can therefore exceed its deadline by up to this
   * time.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final EventExecutor loop;

  /** The sentinel node of the circular list of deadlines. */
  private final Entry all = new Entry(0, () -> {});

  private @Nullable Future<?> timer;
  private long timerNanos;

  public CallDeadlines(EventExecutor loop) {
    this.loop = loop;
  }

  /** Runs {@code expire} after {@code timeoutNanos}, unless the returned entry is removed first. */
  Entry add(long timeoutNanos, Runnable expire) {
    long now = loop.ticker().nanoTime();
    Entry entry = new Entry(now + timeoutNanos, expire);
    entry.next = all;
    entry.previous = all.previous;
    all.previous.next = entry;
    all.previous = entry;
    searchAfter(now, timeoutNanos);
    return entry;
  }

  /** Cancels the timer, which would otherwise keep the connection in memory. */
  public void close() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void searchAfter(long now, long nanos) {
    long delay = Math.max(nanos, PAUSE_NANOS);
    if (timer == null || delay < timerNanos - now) {
      close();
      timerNanos = now + delay;
      timer = loop.schedule(this::search, delay, TimeUnit.NANOSECONDS);
    }
  }

  private void search() {
    timer = null;
    long now = loop.ticker().nanoTime();
    List<Entry> expired = new ArrayList<>();
    for (Entry entry = all.next; entry != all; entry = entry.next) {
      if (entry.nanos - now <= 0) {
        expired.add(entry);
      } else {
        searchAfter(now, entry.nanos - now);
      }
    }
    for (Entry entry : expired) {
      entry.remove();
      entry.expire.run();
    }
  }

  /** The deadline of one call. */
  final class Entry {
    private final long nanos;
    private final Runnable expire;
    private Entry previous = this;
    private Entry next = this;

    private Entry(long nanos, Runnable expire) {
      this.nanos = nanos;
      this.expire = expire;
    }

    long remainingNanos() {
      return nanos - loop.ticker().nanoTime();
    }

    /** Removes the deadline. Removing it twice is harmless. */
    void remove() {
      previous.next = next;
      next.previous = previous;
      previous = this;
      next = this;
    }
  }

  /** A call whose client may have set a deadline. */
  interface Timed {
    /** The time until the deadline; {@link Long#MAX_VALUE} if there is no deadline. */
    long remainingNanos();
  }
}
