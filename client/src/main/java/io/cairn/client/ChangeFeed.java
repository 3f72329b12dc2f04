// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes to a set of keys from a watch stream. After a failure, the next read opens a
 * new stream at the first revision that has not been returned.
 *
 * <p><b>Threads.</b> One at a time, except for {@link #cancel} and {@link #requestProgress}.
 */
final class ChangeFeed {
  /**
   * A quiet feed of a cluster asks for progress this often, so that it can resume after a
   * compaction.
   */
  private static final long PROGRESS_SECONDS = 5;

  private final Session session;
  private final Keys keys;

  /**
   * The reading thread waits on this semaphore. A permit is released whenever that thread may have
   * work to do.
   */
  private final Semaphore wakes = new Semaphore(0);

  // Any thread may set the next two flags, and must then wake the reading thread.
  private final AtomicBoolean wantsProgress = new AtomicBoolean();
  private volatile boolean cancelled;

  private @Nullable WatchStream stream;
  private long nextRevision;

  /** The newest revision that the store has reported. */
  private long storeRevision;

  /**
   * Creates a feed that starts at {@code revision}. If {@code revision} is 0, the feed starts after
   * the current revision.
   */
  ChangeFeed(Session session, Keys keys, long revision) {
    this.session = session;
    this.keys = keys;
    this.nextRevision = revision;
  }

  /** Waits until the store has accepted the watch. Returns the watch's start revision minus one. */
  long open() {
    var unused = next();
    return nextRevision - 1;
  }

  /**
   * Waits for the next batch, which may have no changes. Returns null once the feed is cancelled.
   */
  Watch.@Nullable Batch next() {
    try {
      WatchStream open = connect();
      while (!cancelled) {
        if (wantsProgress.getAndSet(false) && !session.isOldEtcd()) {
          open.requestProgress();
        }
        WatchMessage message = open.next();
        if (message != null) {
          return take(message);
        }
        if (!wakes.tryAcquire(PROGRESS_SECONDS, TimeUnit.SECONDS) && session.isRemote()) {
          wantsProgress.set(true);
        }
        var unused = wakes.drainPermits();
      }
      return null;
    } catch (StoreException refusal) {
      disconnect();
      throw CairnException.of("watch " + keys, refusal, false);
    } catch (CairnException readFailure) {
      disconnect();
      throw readFailure;
    } catch (InterruptedException e) {
      throw CairnException.interrupted("watch " + keys, false);
    }
  }

  private WatchStream connect() {
    WatchStream open = stream;
    if (open == null) {
      open = session.store().watch().open(Caller.LOCAL, wakes::release);
      stream = open;
      KeyRange range = keys.range();
      // An old etcd omits the deletions at its compact revision. Starting one revision earlier
      // turns that gap into an error.
      long start = session.isOldEtcd() && nextRevision > 1 ? nextRevision - 1 : nextRevision;
      // Request progress notifications, so that nextRevision advances even while the keys do not
      // change. Otherwise nextRevision might already be compacted when the feed has to resume.
      open.create(
          new WatchRequest(range.key(), range.end(), start, true, false, false, true, 0, false));
    }
    return open;
  }

  private Watch.Batch take(WatchMessage message) {
    if (message instanceof WatchMessage.Created) {
      requireHistory(message.header().revision());
    }
    storeRevision = Math.max(storeRevision, message.header().revision());
    List<Change> changes = new ArrayList<>();
    long afterHeader = message.header().revision() + 1;
    nextRevision =
        switch (message) {
          case WatchMessage.Created ignored -> nextRevision == 0 ? afterHeader : nextRevision;
          case WatchMessage.Progress ignored -> Math.max(nextRevision, afterHeader);
          case WatchMessage.Events events -> {
            for (Bytes run : events.runs()) {
              EventFormat.forEach(
                  run,
                  (deletion, kv, previous) -> changes.add(Change.decode(deletion, kv, previous)));
            }
            changes.removeIf(change -> change.revision() < nextRevision);
            markEnds(changes);
            // The revision in the header may be ahead of the events while the watch catches up.
            yield changes.isEmpty() ? nextRevision : changes.getLast().revision() + 1;
          }
          case WatchMessage.Refused refused -> throw new StoreException(refused.reason());
          case WatchMessage.Canceled ended ->
              throw new StoreException(
                  Objects.requireNonNullElseGet(
                      ended.reason(), () -> new Reason.Compacted(ended.compactRevision())));
        };
    return new Watch.Batch(changes, nextRevision - 1);
  }

  /**
   * Fails if the store has lost revisions that were delivered, as after a restore. The stream would
   * otherwise stay silent until the store has reached them again.
   */
  private void requireHistory(long reported) {
    long delivered = Math.min(storeRevision, nextRevision - 1);
    if (reported < delivered) {
      long current = session.revision(keys); // The member may only have been lagging.
      if (current < delivered) {
        throw new StoreException(
            new Reason.FutureRevision(),
            "the store has gone back from revision " + delivered + " to " + current);
      }
    }
  }

  /** A message never splits a revision, because the feed does not ask for fragments. */
  private static void markEnds(List<Change> changes) {
    for (int i = 0; i < changes.size(); i++) {
      if (i + 1 == changes.size() || changes.get(i + 1).revision() != changes.get(i).revision()) {
        changes.set(i, changes.get(i).endingRevision());
      }
    }
  }

  /** Sets the revision at which the next stream begins. */
  void skipTo(long revision) {
    nextRevision = revision;
  }

  /** Waits before a retry, unless the feed is woken or cancelled. */
  void pause(long nanos) {
    try {
      var unused = wakes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw CairnException.interrupted("watch " + keys, false);
    }
  }

  void requestProgress() {
    wantsProgress.set(true);
    wakes.release();
  }

  void cancel() {
    cancelled = true;
    wakes.release();
  }

  boolean isCancelled() {
    return cancelled;
  }

  void disconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
