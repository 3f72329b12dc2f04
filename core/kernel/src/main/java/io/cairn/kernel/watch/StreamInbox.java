// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryCharge;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects a stream's thread with the other threads. The inbox guards the queue of watchers that
 * may have events to send, and the fields of {@link Watcher} that several threads use.
 *
 * <p>One lock guards everything, and is held only for a few array operations at a time. Wake-ups
 * are coalesced: once woken, the stream is not woken again until it has drained its queue. So if a
 * client stops reading, there are no further wake-ups. The only cost is storing one revision number
 * per event.
 */
@ThreadSafe
final class StreamInbox {
  /**
   * The revisions and events that can be sent to a watcher next.
   *
   * @param fetched the events that the catch-up lane has read
   * @param searchTo the revision up to which the watcher is catching up
   * @param noted the later revisions that have events for the watcher
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
  record PendingEvents(@Nullable WatchBatch fetched, long searchTo, long[] noted) {}

  /**
   * The data that has not been sent to the client yet.
   *
   * @param slowWatchers the number of watchers that are catching up on history
   * @param revisions the number of revisions queued for the other watchers. If a watcher covers the
   *     whole key space, its entire backlog is counted as 1
   */
  record Backlog(int slowWatchers, long revisions) {}

  private final StatePublisher statePublisher;
  private final MemoryCharge charge;
  private final Runnable wake;

  private final Object lock = new Object();
  // Guarded by the lock, like the fields below. Contains no watcher twice.
  private final ArrayDeque<Watcher> ready = new ArrayDeque<>();
  // Whether the stream has been woken and has not drained its queue yet.
  private boolean woken;
  // These flags are changed under the lock. The stream's thread reads them without the lock before
  // each message. A change cannot be lost: if the stream misses it and goes idle, the writing
  // thread wakes the stream.
  private volatile boolean ticked;
  private volatile boolean identified;
  private volatile boolean accessChanged;
  private volatile long moveFrom;
  private boolean closed;
  // Whether the stream has served a watcher since the last call of takeStalled().
  private boolean hasServed;
  // The watcher for which this stream has an outstanding catch-up read. The read is either in
  // progress, or finished but not yet consumed by the stream.
  private @Nullable Watcher fetching;
  // The number of watchers whose catch-up read is pending or in progress. These watchers are not in
  // the ready queue.
  private int left;

  StreamInbox(StatePublisher statePublisher, MemoryCharge charge, Runnable wake) {
    this.charge = charge;
    this.statePublisher = statePublisher;
    this.wake = wake;
  }

  // The following methods run on the stream's thread.

  /**
   * Removes and returns the next watcher, or returns null if the queue is empty. If the queue is
   * empty and no signal is pending ({@link #isSignalled}), the stream becomes idle and can be woken
   * again.
   */
  @Nullable Watcher poll() {
    synchronized (lock) {
      Watcher watcher = ready.poll();
      if (watcher != null) {
        watcher.queued = false;
        releaseIfUnused(watcher);
      } else if (!isSignalled()) {
        woken = false;
      }
      return watcher;
    }
  }

  /**
   * Whether a signal is pending: access control has changed, the progress interval has passed, a
   * caller has been authenticated, or the stream should move.
   */
  boolean isSignalled() {
    return ticked || identified || accessChanged || moveFrom != 0;
  }

  /** Whether access control has changed since the last call. */
  boolean takeAccessChanged() {
    synchronized (lock) {
      boolean taken = accessChanged;
      accessChanged = false;
      return taken;
    }
  }

  /** Asks the stream to end if its watchers can resume from {@code revision} or later. */
  void move(long revision) {
    synchronized (lock) {
      moveFrom = revision;
    }
    wakeUnlessWoken();
  }

  /** Returns the argument of a {@link #move} since the last call, or 0. */
  long takeMove() {
    synchronized (lock) {
      long taken = moveFrom;
      moveFrom = 0;
      return taken;
    }
  }

  /** Whether the progress interval has passed since the last call. */
  boolean takeTick() {
    synchronized (lock) {
      boolean taken = ticked;
      ticked = false;
      return taken;
    }
  }

  /** Whether a request has been authenticated since this method was last called. */
  boolean takeIdentified() {
    synchronized (lock) {
      boolean taken = identified;
      identified = false;
      return taken;
    }
  }

  /**
   * Parks the stream unless a signal is pending, and returns whether it is parked. The next signal
   * wakes a parked stream.
   */
  boolean parkUntilSignalled() {
    synchronized (lock) {
      if (!isSignalled()) {
        woken = false;
      }
      return !isSignalled();
    }
  }

  /**
   * Parks the stream if the catch-up read of {@code watcher} is outstanding, and returns whether
   * the stream is parked. The stream is woken when the read completes or other work arrives.
   */
  boolean parkWhileFetching(Watcher watcher) {
    synchronized (lock) {
      if (watcher.fetching) {
        woken = false;
      }
      return watcher.fetching;
    }
  }

  void enqueue(Watcher watcher) {
    synchronized (lock) {
      enqueueLocked(watcher);
    }
  }

  /**
   * Takes the events and revisions that can be sent to {@code watcher}, up to revision {@code
   * limit}. Returns null if the watcher is gone or its catch-up read has not finished.
   */
  @Nullable PendingEvents take(Watcher watcher, long limit) {
    synchronized (lock) {
      if (watcher.gone || watcher.fetching) {
        return null;
      }
      hasServed = true;
      WatchBatch fetched = watcher.fetched;
      watcher.fetched = null;
      if (fetched != null && isFetching(watcher)) {
        fetching = null;
      }
      if (watcher.hasForgotten()) {
        watcher.catchUpTo(statePublisher.state().revision());
      }
      return new PendingEvents(
          fetched,
          Math.min(watcher.liveFrom - 1, limit),
          watcher.isLive() ? watcher.copyNoted(limit) : Watcher.NOTHING_NOTED);
    }
  }

  /**
   * Puts a watcher back into the queue if the watcher has more to send.
   *
   * @return whether the watcher has been sent all events up to {@code revision}
   */
  boolean settle(Watcher watcher, long revision) {
    long present = statePublisher.state().revision();
    synchronized (lock) {
      watcher.dropNotedBelow(watcher.next);
      if (watcher.isBehind(present)) {
        enqueueLocked(watcher);
      }
      return !watcher.isBehind(revision);
    }
  }

  /**
   * Hands the watcher over to the catch-up lane. The stream skips the watcher until the lane has
   * read the watcher's events.
   */
  void leave(Watcher watcher) {
    synchronized (lock) {
      if (watcher.isLive()) {
        watcher.catchUpTo(statePublisher.state().revision());
      }
      watcher.fetching = true;
      left++;
    }
  }

  /**
   * Returns the next read for the catch-up lane. Returns null if there is none, or if the lane is
   * already reading for this stream.
   */
  CatchUp.@Nullable Reading nextReading(SequencedSet<Watcher> toFetch) {
    synchronized (lock) {
      if (fetching != null || toFetch.isEmpty()) {
        return null;
      }
      Watcher watcher = toFetch.removeFirst();
      fetching = watcher;
      return new CatchUp.Reading(watcher, watcher.next, watcher.nextSub, watcher.liveFrom - 1);
    }
  }

  /**
   * Creates an urgent catch-up read, which does not wait for the stream's other reads. It is used
   * when the watcher's events must be sent before any other message.
   */
  CatchUp.Reading readingFor(Watcher watcher, long limit) {
    synchronized (lock) {
      long to = Math.min(watcher.liveFrom - 1, limit);
      return new CatchUp.Reading(watcher, watcher.next, watcher.nextSub, to);
    }
  }

  /**
   * Removes a watcher.
   *
   * @return whether the catch-up lane is reading or holding events for the watcher
   */
  boolean remove(Watcher watcher) {
    synchronized (lock) {
      boolean wasFetching = watcher.fetching || watcher.fetched != null;
      left -= watcher.fetching ? 1 : 0;
      watcher.gone = true;
      watcher.clearNoted();
      releaseIfUnused(watcher);
      watcher.fetched = null;
      if (isFetching(watcher)) {
        fetching = null;
      }
      return wasFetching;
    }
  }

  boolean isCatchingUp(Watcher watcher) {
    synchronized (lock) {
      return !watcher.isLive() || watcher.hasForgotten();
    }
  }

  /** Whether {@code watcher} has unsent events at or below {@code revision}. */
  boolean isBehind(Watcher watcher, long revision) {
    synchronized (lock) {
      return watcher.isBehind(revision);
    }
  }

  /** Starts a watcher. Called under the hub's lock. */
  void begin(Watcher watcher, long revision) {
    synchronized (lock) {
      watcher.begin(revision);
    }
  }

  void close() {
    synchronized (lock) {
      closed = true;
      ready.clear();
    }
  }

  // Any thread may call the following methods.

  /** The first revision that may have unsent events for {@code watcher}. */
  long firstUnsent(Watcher watcher) {
    synchronized (lock) {
      return watcher.gone ? Long.MAX_VALUE : watcher.firstUnsent();
    }
  }

  /** Whether the stream has work, but its client has asked for none since the last call. */
  boolean takeStalled() {
    synchronized (lock) {
      boolean isStalled = woken && !hasServed;
      hasServed = false;
      return isStalled;
    }
  }

  Optional<WaitingWatcher> findLongestWaiting() {
    synchronized (lock) {
      return Stream.concat(ready.stream(), Stream.ofNullable(fetching))
          .filter(watcher -> !watcher.gone)
          .min(Comparator.comparingLong(Watcher::firstUnsent))
          .map(watcher ->
              new WaitingWatcher(
                  watcher.stream.caller(), watcher.range.key(), watcher.firstUnsent()));
    }
  }

  /** The data that is currently waiting to be sent to the client. */
  Backlog backlog() {
    synchronized (lock) {
      int slow = left;
      long revisions = 0;
      for (Watcher watcher : ready) {
        if (watcher.fetched != null || watcher.hasForgotten()) {
          slow++;
        } else {
          revisions += watcher.watchesEverything ? 1 : watcher.notedCount();
        }
      }
      return new Backlog(slow, revisions);
    }
  }

  /**
   * Notes that {@code revision} has events for {@code watcher}. Called on the apply lane, under the
   * hub's lock.
   *
   * @return whether the caller must wake the stream after releasing its locks
   */
  boolean note(Watcher watcher, long revision) {
    synchronized (lock) {
      if (!watcher.watchesEverything && !watcher.note(revision)) {
        return false;
      }
      enqueueLocked(watcher);
      return wantsWake();
    }
  }

  /**
   * Records that {@code watcher} may have missed events in the revision range {@code [from, to]}.
   * Called on the apply lane, under the hub's lock.
   *
   * @return whether the caller must wake the stream after releasing its locks
   */
  boolean missed(Watcher watcher, long from, long to) {
    synchronized (lock) {
      if (!watcher.miss(from, to)) {
        return false;
      }
      enqueueLocked(watcher);
      return wantsWake();
    }
  }

  /**
   * Stores the events that were read for {@code watcher}. Called on the catch-up lane. Returns
   * false if the watcher no longer needs the events.
   */
  boolean fetched(Watcher watcher, WatchBatch watchBatch) {
    boolean wakes;
    synchronized (lock) {
      if (watcher.gone) {
        return false;
      }
      watcher.fetched = watchBatch;
      watcher.fetching = false;
      left--;
      enqueueLocked(watcher);
      wakes = wantsWake();
    }
    if (wakes) {
      wake();
    }
    return true;
  }

  /**
   * Called on the catch-up lane when events were evicted before the stream consumed them. The
   * stream requests them again when it next serves the watcher.
   */
  @SuppressWarnings(
      "ReferenceEquality") // Compared by identity, because an equal batch may have been read later.
  void evicted(Watcher watcher, WatchBatch watchBatch) {
    synchronized (lock) {
      if (watcher.fetched == watchBatch) {
        watcher.fetched = null;
        if (isFetching(watcher)) {
          fetching = null;
        }
      }
    }
  }

  /** Called on the hub's lane when the progress interval has passed. */
  void tick() {
    synchronized (lock) {
      ticked = true;
    }
    wakeUnlessWoken();
  }

  /** Called on any thread when the caller of a request has been authenticated. */
  void identified() {
    synchronized (lock) {
      identified = true;
    }
    wakeUnlessWoken();
  }

  /** Called on the hub's lane when users, roles or permissions have changed. */
  void accessChanged() {
    synchronized (lock) {
      accessChanged = true;
    }
    wakeUnlessWoken();
  }

  /** Makes the stream check for work. */
  void wakeUnlessWoken() {
    boolean wakes;
    synchronized (lock) {
      wakes = wantsWake();
    }
    if (wakes) {
      wake();
    }
  }

  /** Signals the transport to poll the stream for messages. The caller must not hold a lock. */
  void wake() {
    wake.run();
  }

  @SuppressWarnings("ReferenceEquality") // Watchers are compared by identity.
  private boolean isFetching(Watcher watcher) {
    return fetching == watcher;
  }

  /**
   * Releases the memory charged for a cancelled watcher, but only once the watcher has left the
   * queue. Until then the queue keeps the watcher in memory.
   */
  private void releaseIfUnused(Watcher watcher) {
    if (watcher.gone && !watcher.queued) {
      charge.add(-watcher.chargedBytes);
    }
  }

  private void enqueueLocked(Watcher watcher) {
    if (!watcher.queued && !watcher.fetching && !watcher.gone) {
      watcher.queued = true;
      ready.add(watcher);
    }
  }

  private boolean wantsWake() {
    if (woken || closed) {
      return false;
    }
    woken = true;
    return true;
  }
}
