// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.ChangeFeed.Batch;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Notices when a key is deleted or taken over, or when a range changes. It runs on the timer
 * thread, so no listener can delay it.
 */
@OnLane("cairn-client-timer")
final class KeyMonitor implements AutoCloseable {
  private final Session session;
  private final Keys keys;
  private final Predicate<Entry> isIntact;
  private final ChangeFeed feed;
  private final CompletableFuture<Void> established = new CompletableFuture<>();
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private boolean isReading;

  private KeyMonitor(Session session, Keys keys, Predicate<Entry> isIntact) {
    this.session = session;
    this.keys = keys;
    this.isIntact = isIntact;
    this.feed = new ChangeFeed(session, session.monitors(), keys, 0, this::wake);
  }

  /** Monitors a key that existed at {@code revision}. Any thread may call this. */
  static KeyMonitor ofDeletion(Session session, Entry seen, long revision) {
    return ofDeletion(session, new Key(seen.rawKey()), seen.createRevision(), revision);
  }

  /** Monitors a key that was created at {@code created}, and existed at {@code revision}. */
  static KeyMonitor ofDeletion(Session session, Key key, long created, long revision) {
    return start(session, key, revision, entry -> entry.createRevision() == created);
  }

  /** Fires at the first change after {@code revision}, or if that history is compacted. */
  static KeyMonitor ofChange(Session session, Keys keys, long revision) {
    return start(session, keys, revision, entry -> false);
  }

  /** See {@link CairnClient#awaitDeletion}. */
  static boolean awaitDeletion(Session session, Key key, Duration timeout) {
    long deadlineNanos = Session.deadline(timeout);
    String action = "wait for the deletion of " + key;
    long created = 0;
    for (int attempt = 0; ; attempt++) {
      try {
        RangeResult now = session.read(key, RangeRequest.of(key.range()));
        Entry entry = now.kvs().isEmpty() ? null : session.decode(now.kvs().getFirst());
        if (entry == null || (created != 0 && entry.createRevision() != created)) {
          return true;
        }
        created = entry.createRevision();
        return deadlineNanos - System.nanoTime() > 0
            && ofDeletion(session, entry, now.header().revision()).await(deadlineNanos, action);
      } catch (CairnException e) {
        if (!e.isRetryable() || deadlineNanos - System.nanoTime() <= 0) {
          throw e;
        }
      }
      Session.pause(attempt, () -> action);
    }
  }

  private boolean await(long deadlineNanos, String action) {
    Session.Resource waiting =
        () -> {
          gone.completeExceptionally(CairnException.closed(action, false));
          return gone;
        };
    try {
      session.register(waiting, () -> action);
      return Session.awaitEvent(gone, deadlineNanos - System.nanoTime(), action);
    } finally {
      session.unregister(waiting);
      close();
    }
  }

  private static KeyMonitor start(
      Session session, Keys keys, long revision, Predicate<Entry> isIntact) {
    KeyMonitor monitor = new KeyMonitor(session, keys, isIntact);
    monitor.feed.skipPast(revision);
    monitor.wake();
    return monitor;
  }

  /**
   * Makes {@code lease} lost as soon as its key is no longer intact. This blocks until the store
   * has accepted the watch, or the lease is lost.
   */
  static void guard(Session session, Lease lease, Key key, Predicate<Entry> isIntact) {
    RangeResult now = session.read(key, RangeRequest.of(key.range()));
    if (holds(session, now, isIntact)) {
      start(session, key, now.header().revision(), isIntact).guard(lease);
    } else {
      lease.lose(lossOf(key));
    }
  }

  /** Like {@link #guard(Session, Lease, Key, Predicate)}. This is closed when the lease ends. */
  void guard(Lease lease) {
    try {
      if (!Session.awaitEvent(
          CompletableFuture.anyOf(established, gone, lease.end()),
          session.timeoutNanos(),
          "watch " + keys)) {
        throw session.silence("watch " + keys, feed);
      }
    } catch (CairnException e) {
      close();
      throw e;
    }
    var unused =
        gone.whenComplete((value, thrown) ->
            lease.lose(thrown == null ? lossOf(keys) : "the client " + thrown.getMessage()));
    unused = lease.end().thenRun(this::close);
  }

  static String lossOf(Keys key) {
    return "its key " + key + " was deleted or replaced";
  }

  /** Completes when the key is no longer intact. It fails if the key cannot be watched. */
  CompletableFuture<Void> gone() {
    return gone;
  }

  /** Any thread may call this. */
  @Override
  public void close() {
    gone.complete(null);
    wake();
  }

  private void wake() {
    session.timer().execute(this::poll);
  }

  private void poll() {
    try {
      for (Batch batch; !isReading && !gone.isDone() && (batch = feed.poll()) != null; ) {
        established.complete(null);
        if (batch.changes().stream()
            .anyMatch(change -> change.entry().filter(isIntact).isEmpty())) {
          gone.complete(null);
        }
      }
    } catch (RuntimeException e) {
      if (e instanceof CairnException failure && failure.isGap()) {
        readAgain();
      } else {
        gone.completeExceptionally(e);
      }
    }
    if (gone.isDone()) {
      feed.disconnect();
    }
  }

  private void readAgain() {
    isReading = true;
    var unused =
        session
            .send(store -> session.range(RangeRequest.of(keys.range()).withLimit(1)))
            .whenCompleteAsync(
                (now, thrown) -> {
                  isReading = false;
                  if (thrown != null) {
                    feed.retryLater(CairnException.of("read " + keys, thrown, false));
                  } else if (holds(session, now, isIntact)) {
                    feed.skipPast(now.header().revision());
                    poll();
                  } else {
                    gone.complete(null);
                  }
                },
                session.timer());
  }

  private static boolean holds(Session session, RangeResult found, Predicate<Entry> isIntact) {
    return found.kvs().stream().map(session::decode).anyMatch(isIntact);
  }
}
