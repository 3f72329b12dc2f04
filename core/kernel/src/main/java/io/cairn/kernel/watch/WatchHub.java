// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Holds all watchers and notifies their streams of published revisions.
 *
 * <p>The apply lane calls {@link #published} once per batch. For each watcher, that method queues
 * the revisions with matching events. It then wakes the affected streams. A stream is woken again
 * only after it has emptied its queue. A dedicated lane runs the timers for progress notifications,
 * and ends streams when the member cannot serve them.
 */
@ThreadSafe
final class WatchHub {
  private final StatePublisher statePublisher;
  private final HistoryReader historyReader;
  private final RetainedHistory retained;
  private final Callers callers;
  private final Scheduler scheduler;
  private final Lane lane;
  private final MemberStatus memberStatus;
  private final Rng rng;
  private final WatchOptions options;

  private final Object lock = new Object();
  // Guarded by the lock, like the fields below.
  private final WatcherRegistry registry = new WatcherRegistry();
  private final Set<ClientStream> streams = new LinkedHashSet<>();
  private boolean closed;

  // The last revision that has been queued for the watchers. The apply lane writes this field after
  // it has queued the revision. If a thread reads this field and then finds a watcher's queue
  // empty, the watcher has no events up to that revision.
  private volatile long revision;

  // The access control state at the time of the last notification to the streams. Owned by the
  // apply lane.
  private AccessView access;

  WatchHub(
      StatePublisher statePublisher,
      HistoryReader historyReader,
      RetainedHistory retained,
      MemberStatus memberStatus,
      Callers callers,
      Scheduler scheduler,
      Rng rng,
      WatchOptions options) {
    this.statePublisher = statePublisher;
    this.historyReader = historyReader;
    this.retained = retained;
    this.callers = callers;
    this.access = callers.view();
    this.scheduler = scheduler;
    this.lane = scheduler.lane("watch");
    this.memberStatus = memberStatus;
    this.rng = rng;
    this.options = options;
    this.revision = statePublisher.state().revision();
    statePublisher.listen(this::published);
    memberStatus.whenAvailabilityChanges(
        () -> lane.execute(() -> openStreams().forEach(this::endIfLeaderless)));
    memberStatus.whenWatchesMove(
        recent -> lane.execute(() -> openStreams().forEach(stream -> move(stream, recent))));
  }

  /** Closes all streams. The clients receive an error that makes them connect to another member. */
  void close() {
    List<ClientStream> open;
    synchronized (lock) {
      closed = true;
      open = List.copyOf(streams);
    }
    open.forEach(stream -> stream.end(new Reason.Stopped()));
  }

  /** Ends all streams, because a new watcher could read a history that is in dispute. */
  void endDisputed() {
    lane.execute(() -> openStreams().forEach(stream -> stream.end(new Reason.Stopped())));
  }

  /** The revision up to which all watchers have been notified. */
  long revision() {
    return revision;
  }

  /** The number of watchers. */
  int watchers() {
    synchronized (lock) {
      return registry.size();
    }
  }

  /** Registers a stream. Returns false if the hub is closed. */
  boolean open(ClientStream stream) {
    synchronized (lock) {
      return !closed && streams.add(stream);
    }
  }

  /** Removes a stream. The stream must already have removed its watchers. */
  void closed(ClientStream stream) {
    synchronized (lock) {
      streams.remove(stream);
    }
  }

  /**
   * Registers and starts a watcher. Its notifications begin with the revision after the one that
   * this method returns. Called on the thread of the watcher's stream.
   *
   * @return the revision that was published when the watcher was registered
   */
  long add(Watcher watcher) {
    synchronized (lock) {
      registry.add(watcher);
      // The watcher cannot miss a revision above `now`. The hub takes this same lock to queue each
      // new revision, so it will find the watcher already registered.
      long now = statePublisher.state().revision();
      watcher.stream.inbox().begin(watcher, now);
      return now;
    }
  }

  /** Removes a watcher. */
  void remove(Watcher watcher) {
    synchronized (lock) {
      registry.remove(watcher);
    }
  }

  /**
   * Starts the progress timer of {@code stream}. The timer's period is the progress interval plus
   * up to 10% jitter.
   */
  void keepTicking(ClientStream stream) {
    lane.execute(() -> tickLater(stream));
  }

  private void tickLater(ClientStream stream) {
    if (stream.isClosed()) {
      return;
    }
    int extra = options.progressMillis() / 10;
    long delayMillis = (long) options.progressMillis() + (extra > 0 ? rng.below(extra + 1) : 0);
    Scheduler.Cancellable tick =
        scheduler.after(
            delayMillis * 1_000_000L,
            lane,
            () -> {
              stream.inbox().tick();
              tickLater(stream);
            });
    stream.nextTick(tick);
  }

  /** Called on the apply lane once the new state, {@code after}, is visible to readers. */
  private void published(State before, State after) {
    noticeAccess();
    if (after.revision() != before.revision()) {
      Wakes wakes = new Wakes();
      note(before, after, wakes);
      revision = after.revision();
      wakes.streams.forEach(StreamInbox::wake);
    }
    retained.published(after, this::listWatchers);
  }

  private List<Watcher> listWatchers() {
    List<Watcher> all = new ArrayList<>();
    synchronized (lock) {
      registry.forEachOfEverything(all::add);
      registry.forEachOfSome(all::add);
    }
    return all;
  }

  /**
   * Makes all streams check the permissions of their watchers again, if access control has changed.
   */
  @SuppressWarnings(
      "ReferenceEquality") // Views are immutable, so the same view gives the same result.
  private void noticeAccess() {
    AccessView now = callers.view();
    if (now != access) {
      access = now;
      lane.execute(() -> openStreams().forEach(stream -> stream.inbox().accessChanged()));
    }
  }

  @SuppressWarnings("ReferenceEquality") // A snapshot brings another store.
  private void note(State before, State after, Wakes wakes) {
    long from = before.revision() + 1;
    synchronized (lock) {
      registry.forEachOfEverything(wakes);
      if (!registry.asksForKeys()) {
        return;
      }
      RecentCursor records = after.recent().from(from);
      if (records != null) {
        while (records.next()) {
          wakes.revision = records.main();
          registry.forEach(records.key(), wakes);
        }
        return;
      }
    }
    // A snapshot may span any number of revisions, so each watcher searches it for itself.
    if (before.store() != after.store() || !tryNoteStored(from, after.revision(), wakes)) {
      synchronized (lock) {
        registry.forEachOfSome(new Gap(from, after.revision(), wakes.streams));
      }
    }
  }

  /**
   * Notes a batch that was too large for the recent log. It is read back once, which costs less
   * than applying it did. Returns false if a record is damaged.
   */
  private boolean tryNoteStored(long from, long to, Wakes wakes) {
    return historyReader.tryVisitAll(
        from,
        to,
        event -> {
          wakes.revision = event.main();
          synchronized (lock) {
            registry.forEach(event.key(), wakes);
          }
        });
  }

  /**
   * A visitor that tells each watcher to catch up on a range of revisions. It is used when the hub
   * does not know which keys those revisions changed. It also collects the streams that must be
   * woken.
   */
  private record Gap(long from, long to, List<StreamInbox> streams) implements Consumer<Watcher> {
    @Override
    public void accept(Watcher watcher) {
      if (watcher.stream.inbox().missed(watcher, from, to)) {
        streams.add(watcher.stream.inbox());
      }
    }
  }

  /**
   * A visitor that adds a revision to each watcher's queue. It also collects the streams that must
   * be woken.
   */
  private static final class Wakes implements Consumer<Watcher> {
    private final List<StreamInbox> streams = new ArrayList<>();
    private long revision;

    @Override
    public void accept(Watcher watcher) {
      if (watcher.stream.inbox().note(watcher, revision)) {
        streams.add(watcher.stream.inbox());
      }
    }
  }

  /** Ends a stream that has lacked its required leader for too long. */
  void endIfLeaderless(ClientStream stream) {
    if (memberStatus.availability().lacksLeaderFor(stream.caller())) {
      stream.end(new Reason.NoLeader());
    }
  }

  /** A client with a token logs in before it reopens a stream, which needs a member that serves. */
  private void move(ClientStream stream, long recentRevision) {
    Caller caller = stream.caller();
    if (caller.call().triesOtherMembers()
        && (caller.token() == null || !callers.view().enabled())) {
      stream.inbox().move(recentRevision);
    }
  }

  /** The open streams. */
  List<ClientStream> openStreams() {
    synchronized (lock) {
      return List.copyOf(streams);
    }
  }
}
