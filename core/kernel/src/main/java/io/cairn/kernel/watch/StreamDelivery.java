// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.watch.StreamInbox.PendingEvents;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the watchers of one stream, and produces the stream's messages one at a time, in this
 * order:
 *
 * <ol>
 *   <li>the remaining fragments of a revision;
 *   <li>responses to requests;
 *   <li>the events that a progress request waits for, and then its notification;
 *   <li>the events and progress notifications of the watchers in the inbox, in turn.
 * </ol>
 *
 * <p>A watcher of the first or third kind is <em>urgent</em>: the whole stream waits for its
 * events.
 */
@OnLane("caller")
final class StreamDelivery {
  /**
   * When a watcher is catching up, the stream scans at most this many revisions on its own thread.
   */
  static final int REVISIONS_HERE_MAX = 1024;

  /** The maximum number of idle watchers that are visited before the stream yields its thread. */
  private static final int IDLE_WATCHERS_MAX = 256;

  private final WatchHub hub;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final HistoryReader historyReader;
  private final CatchUp catchUp;

  /**
   * Supplies a new builder for each response. A reused builder would keep an idle stream's last
   * events in memory.
   */
  private final Supplier<BatchBuilder> builders;

  private final StreamInbox inbox;
  private final RequestOrder order;
  private final WatchRights rights;

  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  // The watchers that are waiting for the catch-up lane. That lane serves only one watcher per
  // stream at a time.
  private final LinkedHashSet<Watcher> toFetch = new LinkedHashSet<>();

  // While any of the next three fields is set, the stream is sending a sequence of messages that
  // must not be interrupted. New client requests are queued until the sequence is complete.

  /**
   * The watcher that is partway through receiving a fragmented revision. The remaining fragments
   * are sent before any other message.
   */
  private @Nullable Watcher partlySent;

  private boolean progressRequested;

  /** Set while the stream serves a progress request. */
  private @Nullable ProgressSweep sweep;

  /** The newest revision at which events were sent or a watcher was created. */
  private long newestSent;

  /**
   * While the stream prepares to move, the oldest revision from which that is safe; otherwise 0.
   */
  private long moveFrom;

  /**
   * Identifies the events in the latest message, so that {@link #readAgain} can reread them from
   * the history.
   */
  private @Nullable EventSpan latest;

  StreamDelivery(
      WatchHub hub,
      StatePublisher statePublisher,
      MemberStatus memberStatus,
      HistoryReader historyReader,
      CatchUp catchUp,
      Supplier<BatchBuilder> builders,
      StreamInbox inbox,
      RequestOrder order,
      WatchRights rights) {
    this.hub = hub;
    this.statePublisher = statePublisher;
    this.memberStatus = memberStatus;
    this.historyReader = historyReader;
    this.catchUp = catchUp;
    this.builders = builders;
    this.inbox = inbox;
    this.order = order;
    this.rights = rights;
  }

  // The following methods handle the client's requests.

  boolean hasWatcher(long id) {
    return watchers.containsKey(id);
  }

  /** Adds a watcher. The hub notifies it of every revision after {@code revision}. */
  void add(Watcher watcher, long revision) {
    watchers.put(watcher.id, watcher);
    newestSent = Math.max(newestSent, revision);
    if (watcher.next > revision) {
      // The watcher starts after the current revision, so it need not catch up. The hub queues the
      // watcher's events, and a later compaction does not affect the watcher.
      return;
    }
    long compactRevision = statePublisher.state().compactRevision();
    if (watcher.next < compactRevision) {
      order.respond(compacted(watcher, compactRevision));
    } else {
      inbox.enqueue(watcher);
    }
  }

  /** Removes a watcher. Returns false if no watcher has that ID. */
  boolean remove(long id) {
    Watcher watcher = watchers.remove(id);
    if (watcher == null) {
      return false;
    }
    remove(watcher);
    fetchNext();
    return true;
  }

  void requestProgress() {
    progressRequested = true;
    order.pause();
  }

  void close() {
    watchers.values().forEach(this::remove);
    watchers.clear();
    latest = null;
  }

  private void remove(Watcher watcher) {
    if (!watcher.compacted) {
      hub.remove(watcher);
    }
    toFetch.remove(watcher);
    if (inbox.remove(watcher)) {
      catchUp.forget(watcher);
    }
  }

  /**
   * See {@link io.cairn.spi.store.WatchStream#next}.
   *
   * @throws StoreException if the caller has lost all its rights, or should use another member
   */
  @Nullable WatchMessage next() {
    // Drop the reference to a cancelled watcher. It would keep the watcher's keys in memory,
    // although the client is not charged for them any more. Reading `gone` needs no lock, because
    // only this thread sets it.
    if (latest != null && latest.watcher().gone) {
      latest = null;
    }
    for (int visited = 0; visited < Scale.count(IDLE_WATCHERS_MAX); visited++) {
      if (inbox.isSignalled()) {
        takeSignals();
      }
      // Read the revision before checking permissions. In the opposite order, a permission could be
      // revoked in between, and the stream would send newer events that the caller may not read.
      long published = statePublisher.state().revision();
      AccessView access = rights.unsettled();
      if (access != null && !settle(access)) {
        if (inbox.parkUntilSignalled()) {
          return null;
        }
        continue;
      }
      if (partlySent == null) {
        WatchMessage response = order.nextResponse();
        if (response != null) {
          return response;
        }
        if (progressRequested) {
          beginSweep();
          continue;
        }
      }
      Watcher urgent = findUrgent();
      if (urgent == null && sweep != null) {
        return endSweep(sweep);
      }
      Watcher watcher = urgent != null ? urgent : inbox.poll();
      if (watcher != null) {
        WatchMessage message = serve(watcher, published);
        if (message != null) {
          return message;
        }
        if (urgent != null && inbox.parkWhileFetching(urgent)) {
          return null;
        }
      } else if (!inbox.isSignalled()) {
        if (moveFrom != 0) {
          finishMove();
        }
        return null;
      }
    }
    // Yield the thread to other streams, and schedule this stream to continue afterwards. No other
    // thread would schedule it: they wake a stream only if its queue was empty, and this queue may
    // still hold work.
    inbox.wake();
    return null;
  }

  /** See {@link io.cairn.spi.store.WatchStream#readAgain}. */
  CompletionStage<List<Bytes>> readAgain() {
    EventSpan span = latest;
    return span == null
        ? CompletableFuture.failedStage(new StoreException(new Reason.Stopped()))
        : catchUp.readAgain(span);
  }

  /**
   * Cancels a watcher whose next revision has been compacted. The id stays in use until the client
   * also cancels the watcher.
   */
  private WatchMessage compacted(Watcher watcher, long compactRevision) {
    hub.remove(watcher);
    watcher.compacted = true;
    return new WatchMessage.Canceled(memberStatus.header(0), watcher.id, compactRevision, null);
  }

  private @Nullable Watcher findUrgent() {
    if (partlySent != null) {
      return partlySent;
    }
    return sweep == null ? null : sweep.next();
  }

  /** Whether the watcher that is being served is urgent. */
  private boolean isUrgent() {
    return partlySent != null || sweep != null;
  }

  /**
   * Returns the next message for {@code watcher}. Returns null if there is nothing to send, or if
   * the events must be fetched first.
   *
   * @param published the newest revision whose events may be sent
   */
  private @Nullable WatchMessage serve(Watcher watcher, long published) {
    // Read the hub's revision before the watcher's queue. This order guarantees that all revisions
    // up to notedUpTo have been queued by the time the queue is read.
    long notedUpTo = hub.revision();
    long limit = sweep == null ? published : Math.min(published, sweep.revision());
    PendingEvents pending = watcher.compacted ? null : inbox.take(watcher, limit);
    if (pending == null) {
      return null;
    }
    // Try to start the next catch-up read, even if no fetched events were found. The previous read
    // may have finished all the same, and its events may have been evicted since.
    fetchNext();
    WatchBatch fetched = pending.fetched();
    if (fetched != null) {
      catchUp.taken(watcher);
      return sendFetched(watcher, pending, fetched, notedUpTo);
    }
    WatchBatch inMemory = findInMemory(watcher, pending, limit);
    if (inMemory == null) {
      fetch(watcher, limit);
      return null;
    }
    return send(watcher, pending, inMemory, notedUpTo);
  }

  /** Returns the watcher's next events, or null if the catch-up lane must read them. */
  private @Nullable WatchBatch findInMemory(Watcher watcher, PendingEvents pending, long limit) {
    if (watcher.watchesEverything) {
      long to = Math.min(statePublisher.state().revision(), limit);
      return historyReader.inMemory(watcher, to, builders.get());
    }
    long revisionsToSearch = pending.searchTo() - watcher.next + 1;
    if (revisionsToSearch > Scale.count(REVISIONS_HERE_MAX)) {
      return null;
    }
    if (revisionsToSearch > 0) {
      return historyReader.inMemory(watcher, pending.searchTo(), builders.get());
    }
    if (pending.noted().length > 0) {
      return historyReader.inMemory(watcher, pending.noted(), builders.get());
    }
    return WatchBatch.nothing(watcher.next);
  }

  /** Hands the watcher to the catch-up lane. An urgent one does not wait for its turn. */
  private void fetch(Watcher watcher, long limit) {
    if (isUrgent()) {
      inbox.leave(watcher);
      catchUp.read(inbox.readingFor(watcher, limit));
    } else {
      fetchInTurn(watcher);
    }
  }

  private void fetchInTurn(Watcher watcher) {
    inbox.leave(watcher);
    toFetch.add(watcher);
    fetchNext();
  }

  /** Sends what the catch-up lane has read, and lets that lane read ahead meanwhile. */
  private @Nullable WatchMessage sendFetched(
      Watcher watcher, PendingEvents pending, WatchBatch fetched, long notedUpTo) {
    if (fetched.compactedAt() > 0) {
      WatchMessage end = compacted(watcher, fetched.compactedAt());
      partlySent = null;
      sweep = null;
      resumeRequests();
      return end;
    }
    boolean isOrdinary = !isUrgent() && !fetched.fragment();
    WatchMessage message = send(watcher, pending, fetched, notedUpTo);
    boolean mayReadAhead = isOrdinary && toFetch.isEmpty() && catchUp.mayReadAhead();
    if (message != null && mayReadAhead && inbox.isCatchingUp(watcher)) {
      fetchInTurn(watcher);
    }
    return message;
  }

  /** Moves the watcher past {@code watchBatch}, and returns the message for it, if there is one. */
  private @Nullable WatchMessage send(
      Watcher watcher, PendingEvents pending, WatchBatch watchBatch, long notedUpTo) {
    latest = EventSpan.of(watcher, pending.noted(), watchBatch);
    watcher.next = watchBatch.next();
    watcher.nextSub = watchBatch.nextSub();
    boolean upToDate = inbox.settle(watcher, notedUpTo);
    if (watchBatch.fragment()) {
      partlySent = watcher;
      order.pause();
    } else if (partlySent != null) {
      partlySent = null;
      resumeRequests();
    }
    if (!watchBatch.runs().isEmpty()) {
      return events(watcher, watchBatch);
    }
    return upToDate && watcher.progressDue ? progress(watcher, notedUpTo) : null;
  }

  private WatchMessage events(Watcher watcher, WatchBatch watchBatch) {
    newestSent = Math.max(newestSent, watchBatch.revision());
    if (!watchBatch.fragment()) {
      watcher.unseenFrom = watchBatch.revision() + 1;
      watcher.resumeFrom = watcher.unseenFrom;
    }
    watcher.sentSinceTick = true;
    watcher.progressDue = false;
    ResponseHeader header = memberStatus.header(watchBatch.revision());
    return new WatchMessage.Events(header, watcher.id, watchBatch.runs(), watchBatch.fragment());
  }

  /** Returns the watcher's progress notification, or null if that must wait. */
  private @Nullable WatchMessage progress(Watcher watcher, long notedUpTo) {
    // The stream may already have sent events from a batch that the hub is still processing. The
    // notification would then report a revision older than those events.
    boolean isAheadOfHub = watcher.next > notedUpTo + 1;
    if (isAheadOfHub || watcher.startRevision > notedUpTo) {
      return null;
    }
    watcher.progressDue = false;
    // A progress sweep ends with one notification for all watchers. Until then, a notification
    // for a single watcher must not report a revision above the sweep's revision.
    long revision = sweep == null ? notedUpTo : Math.min(notedUpTo, sweep.revision());
    watcher.resumeFrom = revision;
    return new WatchMessage.Progress(memberStatus.header(revision), watcher.id);
  }

  private void fetchNext() {
    if (toFetch.isEmpty()) {
      return;
    }
    CatchUp.Reading reading = inbox.nextReading(toFetch);
    if (reading != null) {
      catchUp.read(reading);
    }
  }

  /**
   * Cancels the watchers that {@code access} does not permit.
   *
   * @return false if the caller has to be authenticated first
   * @throws StoreException if the caller has lost all its rights
   */
  private boolean settle(AccessView access) {
    if (access.enabled() && !watchers.isEmpty()) {
      if (!rights.identify(access, inbox::identified)) {
        return false;
      }
      Reason rejection = rights.rejectionOfCaller(access);
      if (rejection != null) {
        throw new StoreException(rejection);
      }
      for (Watcher watcher : List.copyOf(watchers.values())) {
        Reason denied = watcher.compacted ? null : rights.rejectionFor(access, watcher.range);
        if (denied != null) {
          revoke(watcher, denied);
        }
      }
    }
    rights.settle(access);
    // Queued requests add and remove watchers, so they must not run during the loop.
    resumeRequests();
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // Watchers are compared by identity.
  private void revoke(Watcher watcher, Reason denied) {
    remove(watcher.id);
    ResponseHeader header = memberStatus.header(statePublisher.state().revision());
    order.respond(new WatchMessage.Canceled(header, watcher.id, 0, denied));
    if (partlySent == watcher) {
      partlySent = null;
    }
    // Drop the pending progress request, just as when a compaction cancels a watcher. The client
    // has to repeat the request.
    sweep = null;
  }

  private void takeSignals() {
    // Just clear the signal, whose only purpose is to wake an idle stream. Permissions need no
    // check here, because next() checks them before every message.
    var _ = inbox.takeAccessChanged();
    if (inbox.takeIdentified()) {
      order.proceed();
    }
    if (inbox.takeTick()) {
      beginTick();
    }
    long recentRevision = inbox.takeMove();
    if (recentRevision != 0) {
      beginMove(recentRevision);
    }
  }

  /** Only a watcher that has asked for progress expects a response without events. */
  private void beginMove(long recentRevision) {
    moveFrom = recentRevision;
    for (Watcher watcher : watchers.values()) {
      if (watcher.progressNotify
          && !watcher.compacted
          && Resumption.isTooOld(watcher, statePublisher.state(), moveFrom)) {
        watcher.progressDue = true;
        inbox.enqueue(watcher);
      }
    }
  }

  /**
   * Ends the stream, which has sent all that it can, unless that would harm a watcher. A client
   * reopens a stream only for its watchers, so a stream without any stays.
   */
  private void finishMove() {
    long recentRevision = moveFrom;
    moveFrom = 0;
    State state = statePublisher.state();
    if (!memberStatus.availability().isServing()
        && !watchers.isEmpty()
        && watchers.values().stream()
            .filter(watcher -> !watcher.compacted)
            .noneMatch(watcher ->
                Resumption.isTooOld(watcher, state, recentRevision)
                    || Resumption.mayRepeat(watcher, state))) {
      throw new StoreException(Availability.USE_ANOTHER_MEMBER);
    }
  }

  private void beginTick() {
    for (Watcher watcher : watchers.values()) {
      if (watcher.progressNotify && !watcher.compacted) {
        if (!watcher.sentSinceTick) {
          watcher.progressDue = true;
          inbox.enqueue(watcher);
        }
        watcher.sentSinceTick = false;
      }
    }
  }

  /**
   * Starts to serve a progress request. If any watcher is catching up or has a future start
   * revision, the request is dropped, as in etcd, and the client has to ask again. If the client
   * has seen a revision that the hub is still processing, the request is deferred.
   */
  private void beginSweep() {
    long revision = hub.revision();
    if (revision < newestSent) {
      return;
    }
    progressRequested = false;
    boolean synced = !watchers.isEmpty();
    for (Watcher watcher : watchers.values()) {
      synced &=
          !watcher.compacted && watcher.startRevision <= revision && !inbox.isCatchingUp(watcher);
    }
    if (synced) {
      sweep = new ProgressSweep(inbox, watchers.values(), revision);
    } else {
      resumeRequests();
    }
  }

  private WatchMessage endSweep(ProgressSweep ended) {
    watchers.values().forEach(watcher -> watcher.resumeFrom = ended.revision());
    sweep = null;
    resumeRequests();
    return new WatchMessage.Progress(memberStatus.header(ended.revision()), WatchMessage.NO_ID);
  }

  private void resumeRequests() {
    if (partlySent == null && !progressRequested && sweep == null) {
      order.resume();
    }
  }
}
