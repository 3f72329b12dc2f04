// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Backoff;
import io.cairn.client.remote.SharedWatches;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes to a set of keys, in whole revisions, without blocking. After a temporary
 * failure it opens a new stream at the first revision that it has not returned.
 *
 * <p><b>Threads.</b> One at a time, except for the three methods that describe the feed to a
 * waiting thread.
 */
final class ChangeFeed {
  /** After this many failures in a row, the problem is no brief one. */
  private static final int FAILURES_BEFORE_WARNING = 10;

  /** Once these changes are delivered, all changes up to {@code revision} have been. */
  record Batch(List<Change> changes, long revision) {}

  private final Session session;

  private final Keys keys;
  private final Runnable wake;

  private @Nullable WatchStream stream;
  private long nextRevision;

  /** The changes of a revision whose remaining fragments are on their way. */
  private List<Change> partial = new ArrayList<>();

  /** The newest revision that the store has reported. */
  private long storeRevision;

  /** The read that decides whether the store has gone back, or a member only lags. */
  private @Nullable CompletableFuture<RangeResult> historyCheck;

  private boolean isEstablished;
  private int failures;
  private long retryAtNanos = System.nanoTime();

  // The reading thread writes these, and a thread that waits for the feed reads them.
  private volatile WatchService service;
  private volatile @Nullable CairnException problem;

  /**
   * Creates a feed that starts at {@code revision}, or after the current revision if that is 0.
   *
   * @param wake is called on any thread when {@link #poll} may have news
   */
  ChangeFeed(Session session, WatchService service, Keys keys, long revision, Runnable wake) {
    this.session = session;
    this.service = service;
    this.keys = keys;
    this.nextRevision = revision;
    this.wake = wake;
  }

  /**
   * Returns the next batch, or null if there is none yet. The first one is empty, and means that
   * the store has accepted the watch.
   *
   * @throws CairnException if the watch cannot continue from its position
   */
  @Nullable Batch poll() {
    if (stream == null && retryAtNanos - System.nanoTime() > 0) {
      return null;
    }
    try {
      WatchMessage message = hasHistory() ? connect().next() : null;
      return message == null ? null : take(message);
    } catch (StoreException refusal) {
      CairnException failure = failure(refusal);
      // A source of tokens may supply the old one for a while.
      if (!(failure.isRetryable() || failure.reason() instanceof Reason.InvalidAuthToken)
          || !(isEstablished || session.isRemote())) {
        throw failure;
      }
      retryLater(failure);
      return null;
    }
  }

  /** Makes the feed wait a little, and then begin again at its position. */
  void retryLater(CairnException failure) {
    String message = failure.getMessage() + "; trying again";
    problem = failure;
    // A connection reports its outages itself, once for all watches.
    boolean isOutage =
        session.isRemote()
            && (failure.reason() instanceof Reason.NoLeader
                || failure.reason() instanceof Reason.TimedOut);
    if (failures == FAILURES_BEFORE_WARNING && !isOutage) {
      session.log().warn(message);
    } else {
      session.log().debug(message);
    }
    long delayNanos = Backoff.OUTAGE.nanos(failures++);
    retryAtNanos = System.nanoTime() + delayNanos;
    session.timer().schedule(delayNanos, wake);
  }

  /** Sets the revision after which the next stream begins. The store is known to have it. */
  void skipPast(long revision) {
    nextRevision = revision + 1;
    storeRevision = revision;
  }

  void requestProgress() {
    if (stream != null) {
      stream.requestProgress();
    }
  }

  /** The last failure, unless the feed has recovered. */
  Optional<CairnException> problem() {
    return Optional.ofNullable(problem);
  }

  boolean reportsProgress() {
    return !(service instanceof SharedWatches shared) || shared.reportsProgress();
  }

  boolean isDownloading() {
    return service instanceof SharedWatches shared && shared.isDownloading();
  }

  void disconnect() {
    partial = new ArrayList<>();
    historyCheck = null;
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  private CairnException failure(StoreException refusal) {
    disconnect();
    return CairnException.of("watch " + keys, refusal, false);
  }

  private WatchStream connect() {
    WatchStream open = stream;
    if (open == null) {
      open = service.open(Caller.LOCAL, wake);
      stream = open;
      KeyRange range = session.namespace().qualify(keys.range());
      // Starting one revision earlier turns an omitted deletion into an error.
      long start = session.omitsDeletions() && nextRevision > 1 ? nextRevision - 1 : nextRevision;
      // Progress notifications advance the position while the keys do not change. It might
      // otherwise be compacted when the feed has to resume.
      open.create(
          WatchRequest.of(range, start)
              .withProgressNotify(true)
              .withPrevKv(!session.watchesInBulk()));
    }
    return open;
  }

  private Batch take(WatchMessage message) {
    // etcd's proxy makes up some headers, which name no member.
    long reported = message.header().memberId() == 0 ? storeRevision : message.header().revision();
    List<Change> changes = List.of();
    switch (message) {
      case WatchMessage.Created created -> {
        isEstablished = true;
        problem = null;
        if (nextRevision == 0) {
          nextRevision = created.header().revision() + 1;
        } else if (reported < delivered()) {
          checkHistory();
        }
      }
      case WatchMessage.Progress progress -> {
        failures = 0;
        if (partial.isEmpty()) {
          nextRevision = Math.max(nextRevision, progress.header().revision() + 1);
        }
      }
      case WatchMessage.Events events -> {
        failures = 0;
        changes = wholeRevisions(events);
      }
      case WatchMessage.Refused refused -> {
        var refusal = new StoreException(refused.reason());
        throw isEstablished ? refusal : failure(refusal); // A new watch learns of a limit at once.
      }
      case WatchMessage.Canceled ended -> {
        if (ended.reason() instanceof Reason.ResponsesExhausted && session.isRemote()) {
          service = session.backlogs();
        } else if (ended.reason() != null) {
          throw new StoreException(ended.reason());
        }
        if (ended.compactRevision() != 0) {
          throw new StoreException(new Reason.Compacted(ended.compactRevision()));
        }
        if (!isEstablished) {
          throw new StoreException(new Reason.Stopped(), "its stream was replaced");
        }
        disconnect(); // A shared stream has made room for others.
      }
    }
    storeRevision = Math.max(storeRevision, reported);
    return new Batch(changes, nextRevision - 1);
  }

  /**
   * Returns the revisions that a message completes, and moves past them. Fragments can come
   * unasked.
   */
  private List<Change> wholeRevisions(WatchMessage.Events events) {
    List<Change> changes = partial;
    for (Bytes run : events.runs()) {
      EventFormat.forEach(
          run,
          (deletion, kv, previous) -> {
            Change change = Change.decode(session.namespace(), deletion, kv, previous);
            if (change.revision() >= nextRevision) {
              changes.add(change);
            }
          });
    }
    if (events.fragment() && !changes.isEmpty() && session.watchesInBulk()) {
      // The last change stays behind, as the sign of an unfinished revision.
      nextRevision = changes.getLast().revision();
      partial = new ArrayList<>(List.of(changes.removeLast()));
      return changes;
    }
    if (changes.isEmpty()
        || (events.fragment() && changes.getFirst().revision() == changes.getLast().revision())) {
      return List.of();
    }
    int end = changes.size();
    while (events.fragment() && changes.get(end - 1).revision() == changes.getLast().revision()) {
      end--;
    }
    partial = new ArrayList<>(changes.subList(end, changes.size()));
    for (int i = 0; i < end; i++) {
      if (i + 1 == end || changes.get(i + 1).revision() != changes.get(i).revision()) {
        changes.set(i, changes.get(i).endingRevision());
      }
    }
    // The revision in the header may be ahead of the events while the watch catches up.
    nextRevision = changes.get(end - 1).revision() + 1;
    return changes.subList(0, end);
  }

  private long delivered() {
    return Math.min(storeRevision, nextRevision - 1);
  }

  private void checkHistory() {
    historyCheck = session.send(store -> session.range(Session.revisionRequest(keys)));
    var unused = historyCheck.whenComplete((result, thrown) -> wake.run());
  }

  /**
   * Returns false while the check is in flight. Fails if the store has lost revisions that were
   * delivered, as after a restore. The stream would otherwise stay silent until the store has
   * reached them again.
   */
  private boolean hasHistory() {
    CompletableFuture<RangeResult> check = historyCheck;
    if (check == null || !check.isDone()) {
      return check == null;
    }
    historyCheck = null;
    if (check.isCompletedExceptionally()
        && check.exceptionNow() instanceof StoreException refusal) {
      throw refusal;
    }
    long current = check.join().header().revision();
    if (current < delivered()) {
      throw new StoreException(
          new Reason.FutureRevision(),
          "the store has gone back from revision " + delivered() + " to " + current);
    }
    return true;
  }
}
