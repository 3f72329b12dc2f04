// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All future events, ordered by virtual time and, within one instant, by the order in which they
 * were scheduled. The clock jumps from one event to the next.
 *
 * <p>An event may {@link #elapse take time}, which delays any events that it schedules afterwards.
 * That is how a slow disk delays the steps after a sync, although the call returns at once.
 *
 * <p>Every event is folded into a {@link #hash}, which shows whether two runs are equal.
 */
@OnLane("simulation")
public final class EventQueue {
  /** The number of recent events that are kept for failure reports. */
  private static final int TRACED = 200;

  /**
   * The initial time. It is not zero, in order to expose code that treats zero as a special value.
   */
  private static final long ORIGIN_NANOS = 1_000_000_000;

  /** Cancelled events are purged only if the event heap has more than this many entries. */
  private static final int SWEPT_FROM = 256;

  /** An event that has not happened yet. */
  public static final class Event {
    private final EventQueue queue;
    private final long atNanos;
    private final long order;
    private final String what;
    private @Nullable Runnable task;

    private Event(EventQueue queue, long atNanos, long order, String what, Runnable task) {
      this.queue = queue;
      this.atNanos = atNanos;
      this.order = order;
      this.what = what;
      this.task = task;
    }

    /** Cancels the event. */
    public void cancel() {
      if (task != null) {
        task = null;
        queue.cancelled++;
      }
    }
  }

  // A hand-written binary heap, because this is the hottest code of a simulation. The times are
  // also kept in a parallel array, so that few events have to be dereferenced.
  private Event[] heap = new Event[1024];
  private long[] moments = new long[1024];
  private int size;

  /**
   * The number of cancelled events in the heap. Most timers are cancelled long before they are due.
   */
  private int cancelled;

  private long orders;
  private long nowNanos = ORIGIN_NANOS;
  private long elapsedNanos;
  private long furthestNanos;
  private long count;
  private long hash = 0x9e3779b97f4a7c15L;
  // A ring buffer of the last events, formatted only on request.
  private final String[] tracedWhat = new String[TRACED];
  private final long[] tracedAtNanos = new long[TRACED];
  private int traced;

  /** The current time, including the time that the running event has taken so far. */
  public long now() {
    return nowNanos + elapsedNanos;
  }

  /**
   * The time at which the running event began. The event's effects are visible from that time on.
   */
  public long eventTime() {
    return nowNanos;
  }

  /** How long the simulation has lasted. */
  public long elapsedSinceStart() {
    return now() - ORIGIN_NANOS;
  }

  /** Adds to the time that the running event takes. */
  public void elapse(long nanos) {
    elapsedNanos += nanos;
    furthestNanos = Math.max(furthestNanos, now());
  }

  /** How far the clock of an event that has already run was ahead of the current time. */
  public long leadNanos() {
    return Math.max(0, furthestNanos - now());
  }

  /** Schedules an event {@code delayNanos} from now. */
  public Event after(long delayNanos, String what, Runnable task) {
    return at(now() + Math.max(0, delayNanos), what, task);
  }

  /** Schedules an event at {@code atNanos}. A time in the past is treated as the current time. */
  public Event at(long atNanos, String what, Runnable task) {
    Event event = new Event(this, Math.max(atNanos, now()), orders++, what, task);
    if (cancelled > size / 2 && size > SWEPT_FROM) {
      sweep();
    }
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, size * 2);
      moments = Arrays.copyOf(moments, size * 2);
    }
    int at = size++;
    while (at > 0 && isBefore(event, (at - 1) >>> 1)) {
      move((at - 1) >>> 1, at);
      at = (at - 1) >>> 1;
    }
    put(event, at);
    return event;
  }

  private boolean isBefore(Event event, int place) {
    long other = moments[place];
    return event.atNanos < other || (event.atNanos == other && event.order < heap[place].order);
  }

  private boolean isBefore(int place, int other) {
    long here = moments[place];
    long there = moments[other];
    return here < there || (here == there && heap[place].order < heap[other].order);
  }

  private void move(int from, int to) {
    heap[to] = heap[from];
    moments[to] = moments[from];
  }

  private void put(Event event, int place) {
    heap[place] = event;
    moments[place] = event.atNanos;
  }

  /** Removes cancelled events. This does not change the order of the other events. */
  private void sweep() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (heap[i].task != null) {
        move(i, kept++);
      }
    }
    Arrays.fill(heap, kept, size, null);
    size = kept;
    cancelled = 0;
    for (int i = size / 2 - 1; i >= 0; i--) {
      sink(i, heap[i]);
    }
  }

  /** Runs all events up to {@code untilNanos}, and advances the clock to that time. */
  public void runUntil(long untilNanos) {
    while (size > 0 && moments[0] <= untilNanos) {
      runNext();
    }
    nowNanos = Math.max(nowNanos, untilNanos);
  }

  /** Runs the next event. Returns false if the queue is empty. */
  public boolean runNext() {
    if (size == 0) {
      return false;
    }
    Event event = removeFirst();
    Runnable task = event.task;
    if (task == null) {
      cancelled--;
      return true;
    }
    event.task = null;
    nowNanos = Math.max(nowNanos, event.atNanos);
    elapsedNanos = 0;
    count++;
    note(event.what);
    task.run();
    // Reset the elapsed time, so that a slow event delays only its own effects and not unrelated
    // events.
    elapsedNanos = 0;
    return true;
  }

  /** Returns the time of the next event, or {@link Long#MAX_VALUE} if the queue is empty. */
  public long nextAt() {
    return size == 0 ? Long.MAX_VALUE : moments[0];
  }

  /** Records {@code what} in the trace, and mixes it into the simulation's hash. */
  public void note(String what) {
    fold(now());
    fold(what.hashCode());
    int at = traced++ % TRACED;
    tracedWhat[at] = what;
    tracedAtNanos[at] = now();
  }

  /** Mixes a number into the simulation's hash. */
  public void fold(long value) {
    long z = Long.rotateLeft(hash, 23) ^ (value + 0x9e3779b97f4a7c15L);
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    hash = z ^ (z >>> 27);
  }

  /** A hash of all events so far. Equal runs have equal hashes. */
  public long hash() {
    return hash;
  }

  /** The number of events so far. */
  public long count() {
    return count;
  }

  /** The last events, oldest first, each with its time in milliseconds. */
  public List<String> trace() {
    List<String> lines = new ArrayList<>();
    for (int i = Math.max(0, traced - TRACED); i < traced; i++) {
      long micros = (tracedAtNanos[i % TRACED] - ORIGIN_NANOS) / 1000;
      String fraction = (1000 + micros % 1000 + "").substring(1);
      lines.add(micros / 1000 + "." + fraction + " " + tracedWhat[i % TRACED]);
    }
    return lines;
  }

  private Event removeFirst() {
    Event first = heap[0];
    Event last = heap[--size];
    sink(0, last);
    return first;
  }

  /**
   * Sifts {@code event} down the heap, starting at index {@code from}. The slot at that index is
   * overwritten.
   */
  private void sink(int from, Event event) {
    int at = from;
    while (true) {
      int child = 2 * at + 1;
      if (child >= size) {
        break;
      }
      if (child + 1 < size && isBefore(child + 1, child)) {
        child++;
      }
      if (isBefore(event, child)) {
        break;
      }
      move(child, at);
      at = child;
    }
    put(event, at);
  }
}
