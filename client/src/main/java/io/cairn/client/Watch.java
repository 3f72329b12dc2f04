// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes in a set of keys to a listener, exactly once and in order.
 *
 * <p>The listener runs on the watch's virtual thread and may block. Undelivered changes remain in
 * the store. The watch resumes automatically after an interruption. It fails if the listener
 * throws, if changes are compacted before they have been delivered, or if it finds the store at an
 * earlier revision, as after a restore. The failure is passed to {@link #ended} and to the uncaught
 * exception handler, which prints it by default.
 */
@ThreadSafe
public final class Watch implements AutoCloseable {
  /** The watch whose listener runs on the current thread. */
  private static final ThreadLocal<@Nullable Watch> CURRENT = new ThreadLocal<>();

  /**
   * The interval at which progress requests are repeated. The store drops such requests while the
   * watch is catching up.
   */
  private static final long PROGRESS_RETRY_MILLIS = 20;

  private final Session session;
  private final Keys keys;
  private final Subscriber subscriber;
  private final ChangeFeed feed;
  private final Session.Resource resource = this::abort;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** How far the listener is. Only the watch's thread writes this, once it has started. */
  private volatile Position delivered = new Position(0, OptionalLong.empty());

  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** A thread in {@link #sync}. Waiting on a monitor would pin a virtual thread in Java 21. */
  private record Waiter(long revision, CountDownLatch reached) {}

  /** All changes up to {@code revision} have been delivered. */
  private record Position(long revision, OptionalLong keyCount) {}

  /**
   * A batch of changes that never splits a revision. Once it is delivered, all changes up to {@code
   * revision} have been reported.
   */
  record Batch(List<Change> changes, long revision) {}

  /** The receiver of a watch's batches. */
  interface Subscriber {
    void accept(Batch batch);

    /**
     * Called when the store lacks the history from which the watch would continue. Returns a batch
     * to deliver instead, or throws to make the watch fail.
     */
    default Batch recover(CairnException gap) {
      throw gap;
    }

    /** The number of keys after the last batch, if the subscriber knows it. */
    default OptionalLong keyCount() {
      return OptionalLong.empty();
    }

    static Subscriber of(Consumer<Change> listener) {
      return batch -> forEach(batch.changes(), listener);
    }
  }

  private Watch(Session session, Keys keys, long revision, Subscriber subscriber) {
    this.session = session;
    this.keys = keys;
    this.subscriber = subscriber;
    this.feed = new ChangeFeed(session, keys, revision);
  }

  /**
   * Starts a watch at {@code revision}, and waits until the watch is established. A value of 0
   * means the next revision.
   */
  static Watch start(Session session, Keys keys, long revision, Subscriber subscriber) {
    Watch watch = new Watch(session, keys, revision, subscriber);
    session.register(watch.resource, () -> "watch " + keys);
    try {
      watch.advance(watch.feed.open());
    } catch (RuntimeException e) {
      watch.release();
      watch.ended.completeExceptionally(e);
      throw e;
    }
    Thread.ofVirtual().name("cairn-client-watch").start(watch::run);
    return watch;
  }

  /**
   * Passes each change to {@code listener}. When called on a watch's thread, this method stops as
   * soon as that watch is closed.
   */
  static void forEach(List<Change> changes, Consumer<Change> listener) {
    Watch current = CURRENT.get();
    for (Change change : changes) {
      if (current != null && current.feed.isCancelled()) {
        return;
      }
      listener.accept(change);
    }
  }

  /**
   * Waits until the listener has received all changes that were committed before this call. On etcd
   * before 3.4.34 or 3.5.16, the changes to a key that was created and deleted again may still be
   * on their way.
   *
   * @throws IllegalStateException if the watch has ended, or if its own listener calls this
   */
  public void sync() {
    if (CURRENT.get() == this) {
      throw new IllegalStateException("a listener must not wait for its own watch");
    }
    long wanted = session.revision(keys);
    while (!hasDelivered(wanted)) {
      if (ended.isDone()) {
        throw new IllegalStateException("the watch of " + keys + " has stopped", failure());
      }
      feed.requestProgress();
      awaitBriefly(wanted);
    }
  }

  private boolean hasDelivered(long wanted) {
    Position position = delivered;
    return position.revision() >= wanted || (session.isOldEtcd() && isCurrent(position));
  }

  /**
   * Compares with the store, for a member whose progress reports cannot be trusted. If no key is
   * newer than the position, only a deletion can change the count.
   */
  private boolean isCurrent(Position position) {
    RangeResult now = session.writtenSince(keys, position.revision());
    return now.kvs().isEmpty()
        && now.count()
            == position
                .keyCount()
                .orElseGet(() -> session.count(keys, Math.max(1, position.revision())).count());
  }

  private void awaitBriefly(long wanted) {
    Waiter waiter = new Waiter(wanted, new CountDownLatch(1));
    waiters.add(waiter);
    try {
      if (delivered.revision() < wanted) {
        var unused = waiter.reached().await(PROGRESS_RETRY_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      throw CairnException.interrupted("wait for the watch of " + keys, false);
    } finally {
      waiters.remove(waiter);
    }
  }

  /**
   * Returns a future that completes after the last call to the listener. The future completes
   * exceptionally if the watch has failed.
   */
  public CompletableFuture<Void> ended() {
    return Session.observe(ended);
  }

  /** Ends the watch. This waits for the listener to return, except when called from a listener. */
  @Override
  public void close() {
    abort().handle((value, thrown) -> true).join();
  }

  @Nullable Throwable failure() {
    return ended.isCompletedExceptionally() ? ended.exceptionNow() : null;
  }

  /**
   * Starts closing the watch, and returns a future for the caller to wait on. If the caller is a
   * watch listener, the future is already complete. If listeners had to wait, two of them could
   * deadlock by closing each other's watch.
   */
  private CompletableFuture<?> abort() {
    feed.cancel();
    return CURRENT.get() != null ? CompletableFuture.completedFuture(null) : ended;
  }

  private void run() {
    CURRENT.set(this);
    try {
      deliver();
      ended.complete(null);
    } catch (RuntimeException | Error e) {
      ended.completeExceptionally(e);
      throw e;
    }
  }

  private void deliver() {
    try {
      for (Batch batch = next(); batch != null; batch = next()) {
        subscriber.accept(batch);
        if (!feed.isCancelled()) {
          advance(batch.revision());
        }
      }
    } catch (CairnException e) {
      // Once the client is closed, any request that the listener makes fails. Do not report such an
      // error as a failure of the watch.
      if (!session.isClosed()) {
        throw e;
      }
    } finally {
      release();
    }
  }

  /**
   * Waits for the next batch, and resumes after temporary failures. Returns null once the watch is
   * closed.
   */
  private @Nullable Batch next() {
    for (int attempt = 0; !feed.isCancelled(); attempt++) {
      try {
        return nextOrRecover();
      } catch (CairnException e) {
        if (!e.isRetryable()) {
          throw e;
        }
        feed.pause(Backoff.nanos(attempt));
      }
    }
    return null;
  }

  private @Nullable Batch nextOrRecover() {
    try {
      return feed.next();
    } catch (CairnException e) {
      if (!(e.reason() instanceof Reason.Compacted
          || e.reason() instanceof Reason.FutureRevision)) {
        throw e;
      }
      Batch replacement = subscriber.recover(e);
      feed.skipTo(replacement.revision() + 1);
      return replacement;
    }
  }

  private void advance(long revision) {
    delivered = new Position(revision, subscriber.keyCount());
    for (Waiter waiter : waiters) {
      if (waiter.revision() <= revision) {
        waiter.reached().countDown();
      }
    }
  }

  private void release() {
    feed.disconnect();
    session.unregister(resource);
  }
}
