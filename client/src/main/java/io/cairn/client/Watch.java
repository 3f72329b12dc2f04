// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.ChangeFeed.Batch;
import io.cairn.client.remote.Backoff;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.WatchService;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes in a set of keys to a listener, exactly once and in order.
 *
 * <p>The listener is called by one thread at a time, and may block. A slow listener delays no
 * other; its undelivered changes remain in the store. The watch resumes automatically after an
 * interruption. It fails if the listener throws, if changes are compacted before they have been
 * delivered, or if it finds the store at an earlier revision, as after a restore. The failure is
 * passed to {@link #ended} and to the uncaught exception handler, which prints it by default.
 */
@ThreadSafe
public final class Watch implements AutoCloseable {
  /** The watch whose listener runs on the current thread. */
  private static final ThreadLocal<@Nullable Watch> CURRENT = new ThreadLocal<>();

  private final Session session;
  private final Keys keys;
  private final Subscriber subscriber;
  private final ChangeFeed feed;
  private final Session.Resource resource = this::abort;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private final CompletableFuture<Void> established = new CompletableFuture<>();

  /** Listeners share threads, but each sees the class loader of the code that started its watch. */
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  /** The wake-ups that have not been served. Whoever raises this from zero starts {@link #run}. */
  private final AtomicInteger wakes = new AtomicInteger();

  // Any thread may set the next two flags, and must then wake the watch.
  private final AtomicBoolean wantsProgress = new AtomicBoolean();
  private volatile boolean isCancelled;

  /**
   * Counts the returns of the listener, so that {@link #sync} can tell a slow one from a stuck one.
   */
  private final AtomicLong steps = new AtomicLong();

  /** How far the listener is. Only {@link #run} writes this. */
  private volatile Position delivered = new Position(0, OptionalLong.empty());

  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** A thread in {@link #sync}. Waiting on a monitor would pin a virtual thread in Java 21. */
  private record Waiter(long revision, CountDownLatch reached) {}

  /** All changes up to {@code revision} have been delivered. */
  private record Position(long revision, OptionalLong keyCount) {}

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

  private Watch(
      Session session, WatchService service, Keys keys, long revision, Subscriber subscriber) {
    this.session = session;
    this.keys = keys;
    this.subscriber = subscriber;
    this.feed = new ChangeFeed(session, service, keys, revision, this::wake);
  }

  /**
   * Starts a watch at {@code revision}, and waits until the watch is established. A value of 0
   * means the next revision.
   */
  static Watch start(
      Session session, WatchService service, Keys keys, long revision, Subscriber subscriber) {
    Watch watch = new Watch(session, service, keys, revision, subscriber);
    session.register(watch.resource, () -> "watch " + keys);
    watch.wake();
    try {
      while (!Session.awaitEvent(watch.established, session.timeoutNanos(), "watch " + keys)) {
        if (!watch.feed.isDownloading()) {
          throw session.silence("watch " + keys, watch.feed);
        }
      }
    } catch (CairnException e) {
      var unused = watch.abort();
      throw e;
    }
    return watch;
  }

  /**
   * Passes each change to {@code listener}. This stops as soon as the watch that the thread serves
   * is closed.
   */
  static void forEach(List<Change> changes, Consumer<Change> listener) {
    Watch current = Objects.requireNonNull(CURRENT.get());
    for (Change change : changes) {
      if (current.isCancelled) {
        return;
      }
      listener.accept(change);
      current.steps.incrementAndGet();
    }
  }

  /**
   * Waits until the listener has received all changes that were committed before this call. Through
   * etcd's grpc-proxy, and on etcd before 3.4.34 or 3.5.16, the changes to a key that was created
   * and deleted again may still be on their way.
   *
   * @throws CairnException if the watch does not advance for the client's {@linkplain
   *     ClientBuilder#timeout timeout}, or for a minute on a store in this JVM
   * @throws IllegalStateException if the watch has ended, or if its own listener calls this
   */
  public void sync() {
    if (CURRENT.get() == this) {
      throw new IllegalStateException("a listener must not wait for its own watch");
    }
    if (failure() != null) {
      throw stopped();
    }
    long wanted = session.revision(keys);
    long seen = -1;
    long deadlineNanos = 0;
    for (int attempt = 0; !hasDelivered(wanted); attempt++) {
      if (ended.isDone()) {
        throw stopped();
      }
      long advance = steps.get() + delivered.revision();
      if (advance != seen) {
        seen = advance;
        deadlineNanos = System.nanoTime() + session.timeoutNanos();
      } else if (deadlineNanos - System.nanoTime() <= 0) {
        if (wakes.get() > 0) {
          throw CairnException.timedOut(waiting(), "its listener has not returned in time");
        }
        if (!feed.isDownloading()) {
          throw session.silence(waiting(), feed);
        }
        deadlineNanos = System.nanoTime() + session.timeoutNanos();
      }
      wantsProgress.set(true);
      wake();
      awaitBriefly(wanted, Backoff.PROGRESS.nanos(attempt));
    }
  }

  private String waiting() {
    return "wait for the watch of " + keys;
  }

  private IllegalStateException stopped() {
    return new IllegalStateException("the watch of " + keys + " has stopped", failure());
  }

  private boolean hasDelivered(long wanted) {
    Position position = delivered;
    return position.revision() >= wanted || (!feed.reportsProgress() && isCurrent(position));
  }

  /**
   * Compares with the store, where progress cannot be requested. If no key is newer than the
   * position, only a deletion can change the count.
   */
  private boolean isCurrent(Position position) {
    RangeResult now = session.writtenSince(keys, position.revision());
    return now.kvs().isEmpty()
        && now.count() == position.keyCount().orElseGet(() -> countAt(position.revision()));
  }

  private long countAt(long revision) {
    try {
      return session.count(keys, Math.max(1, revision)).count();
    } catch (CairnException e) {
      if (!(e.reason() instanceof Reason.Compacted)) {
        throw e;
      }
      throw new CairnException(
          "cannot "
              + waiting()
              + ": its last revision has been compacted, and the endpoint reports no progress; use"
              + " a mirror",
          e.reason(),
          false);
    }
  }

  private void awaitBriefly(long wanted, long nanos) {
    Waiter waiter = new Waiter(wanted, new CountDownLatch(1));
    waiters.add(waiter);
    try {
      if (delivered.revision() < wanted) {
        var unused = waiter.reached().await(nanos, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      throw CairnException.interrupted(waiting(), false);
    } finally {
      waiters.remove(waiter);
    }
  }

  /**
   * Returns a future that completes after the last call to the listener. The future completes
   * exceptionally if the watch has failed.
   */
  public CompletableFuture<Void> ended() {
    return Session.observe(ended, Threads::notice);
  }

  /**
   * Ends the watch. Except in a listener, this waits for the listener to return, but no longer than
   * {@link #sync} would.
   */
  @Override
  public void close() {
    if (!Session.awaitEnd(abort(), session.timeoutNanos())) {
      session.log().warn("the watch of " + keys + " is closed, but its listener has not returned");
    }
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
    isCancelled = true;
    wake();
    return CURRENT.get() != null ? CompletableFuture.completedFuture(null) : ended;
  }

  private void wake() {
    if (wakes.getAndIncrement() == 0) {
      session.threads().listeners().execute(this::run);
    }
  }

  /**
   * Serves wake-ups until none is left. A watch that has ended leaves them unserved, so that it
   * never runs again.
   */
  private void run() {
    CURRENT.set(this);
    Thread.currentThread().setContextClassLoader(loader);
    try {
      for (int served = wakes.get(); served > 0; served = wakes.addAndGet(-served)) {
        deliver();
        if (isCancelled) {
          end(null);
          return;
        }
      }
    } catch (Throwable e) { // Other languages throw checked exceptions from a listener.
      // Once the client is closed, any request that the listener makes fails.
      end(e instanceof CairnException && session.isClosed() ? null : e);
    } finally {
      CURRENT.remove();
    }
  }

  private void deliver() {
    for (Batch batch; !isCancelled && (batch = next()) != null; ) {
      if (!batch.changes().isEmpty()) {
        subscriber.accept(batch);
      }
      if (!isCancelled) {
        advance(batch.revision());
        established.complete(null);
      }
    }
    if (wantsProgress.getAndSet(false)) {
      feed.requestProgress();
    }
  }

  private @Nullable Batch next() {
    try {
      return feed.poll();
    } catch (CairnException e) {
      if (!e.isGap()) {
        throw e;
      }
      return recover(e);
    }
  }

  private @Nullable Batch recover(CairnException gap) {
    try {
      Batch replacement = subscriber.recover(gap);
      feed.skipPast(replacement.revision());
      return replacement;
    } catch (CairnException e) {
      if (!e.isRetryable()) {
        throw e;
      }
      feed.retryLater(e);
      return null;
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

  private void end(@Nullable Throwable failure) {
    feed.disconnect();
    session.unregister(resource);
    if (failure == null) {
      established.completeExceptionally(CairnException.closed("watch " + keys, false));
      ended.complete(null);
      return;
    }
    ended.completeExceptionally(failure);
    if (!established.completeExceptionally(failure)) {
      session.log().warn("the watch of " + keys + " has failed: " + failure);
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
  }
}
