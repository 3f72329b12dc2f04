// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.CachedRecords;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.RecordReader;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.Comparator;
import java.util.List;

/** The watch service. */
@ThreadSafe
public final class WatchFacade implements WatchService, AutoCloseable {
  /** The maximum number of records that a stream's own thread visits to build one response. */
  private static final int RECORDS_PER_RESPONSE = 256;

  private final WatchOptions options;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final Callers callers;
  private final PreviousRecords previous;
  private final SharedEvents shared = new SharedEvents();
  private final HistoryReader historyReader;
  private final CatchUp catchUp;
  private final WatchHub hub;

  /**
   * Creates the service, which listens to {@code statePublisher} from now on. It must be created
   * before the first entry is applied.
   */
  public WatchFacade(
      WatchOptions options,
      StatePublisher statePublisher,
      RecordReader records,
      FlushedEngine flushed,
      RevisionPins pins,
      MemberStatus memberStatus,
      Callers callers,
      Scheduler scheduler,
      Rng rng) {
    this(
        options,
        statePublisher,
        new IndexedPreviousRecords(records, statePublisher),
        records,
        flushed,
        pins,
        memberStatus,
        callers,
        scheduler,
        rng);
  }

  WatchFacade(
      WatchOptions options,
      StatePublisher statePublisher,
      PreviousRecords previous,
      CachedRecords cached,
      FlushedEngine flushed,
      RevisionPins pins,
      MemberStatus memberStatus,
      Callers callers,
      Scheduler scheduler,
      Rng rng) {
    this.options = options;
    this.statePublisher = statePublisher;
    this.memberStatus = memberStatus;
    this.callers = callers;
    this.previous = previous;
    RetainedHistory retained = new RetainedHistory(statePublisher, pins);
    this.historyReader =
        new HistoryReader(
            statePublisher,
            flushed,
            cached,
            retained,
            new IndexSearches(options.catchUpBytes() / 8));
    this.catchUp =
        new CatchUp(
            scheduler,
            historyReader,
            flushed,
            builder(true, Scale.count(CatchUp.RECORDS_PER_TURN)),
            options.catchUpBytes());
    this.hub =
        new WatchHub(
            statePublisher,
            historyReader,
            retained,
            memberStatus,
            callers,
            scheduler,
            rng,
            options);
    memberStatus.whenDisputed(hub::endDisputed);
    memberStatus.whenWithdrawn(hub::close);
  }

  /** Ends all streams. */
  @Override
  public void close() {
    hub.close();
  }

  @Override
  public WatchStream open(Caller caller, Runnable wake) {
    Reason refusal = memberStatus.rejectionOfStream(caller, memberStatus.rejectionOfRead(caller));
    refusal = refusal != null ? refusal : memberStatus.rejectionOfKeys();
    if (refusal != null) {
      throw new StoreException(refusal);
    }
    ClientStream stream =
        new ClientStream(
            hub,
            statePublisher,
            memberStatus,
            callers,
            historyReader,
            catchUp,
            () -> builder(false, Scale.count(RECORDS_PER_RESPONSE)),
            caller,
            wake);
    if (!hub.open(stream)) {
      stream.charge().close();
      throw new StoreException(new Reason.Stopped());
    }
    hub.endIfLeaderless(stream); // The availability may have changed meanwhile.
    return stream;
  }

  /** Current statistics. */
  public WatchStats stats() {
    int slow = 0;
    long pending = 0;
    List<ClientStream> streams = hub.openStreams();
    for (ClientStream stream : streams) {
      StreamInbox.Backlog backlog = stream.inbox().backlog();
      slow += backlog.slowWatchers();
      pending += backlog.revisions();
    }
    return new WatchStats(streams.size(), hub.watchers(), catchUp.heldBytes(), slow, pending);
  }

  /**
   * The streams that have not been sent all events up to {@code revision}, those furthest back
   * first.
   */
  public List<WaitingWatcher> listWaiting(long revision, int countMax) {
    return hub.openStreams().stream()
        .flatMap(stream -> stream.inbox().findLongestWaiting().stream())
        .filter(watcher -> watcher.revision() <= revision)
        .sorted(Comparator.comparingLong(WaitingWatcher::revision))
        .limit(countMax)
        .toList();
  }

  private BatchBuilder builder(boolean mayBlock, int recordsMax) {
    return new BatchBuilder(
        previous, shared, memberStatus, mayBlock, recordsMax, options.fragmentBytes());
  }
}
