// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes the archive while this member is the leader. The archiver starts with fresh state in each
 * term. On a follower, it runs an {@link UploadCheck}.
 */
@ThreadSafe
public final class Archiver {
  private final ArchiveSources sources;
  private final ArchiveOptions options;
  private final Rng rng;
  private final ArchiveStatus status;
  private final Lane lane;
  private final Lane baseLane;
  private final KeyGuard keyGuard;
  private final FreshnessCheck freshness;
  private final RetentionClock retentionClock;

  // This state is accessed only on the archive lane.
  private @Nullable Term term;
  private @Nullable UploadCheck check;
  private boolean stopped;

  /** The last revision that this member has archived, until it follows another leader; else 0. */
  private long leftRevision;

  /** A timeline that is expected to be empty, because it is new or its loss has been reported. */
  private long emptyId;

  /**
   * Creates the archiver and its lanes, and enables the change journal. Call this constructor
   * before any entry is applied.
   */
  public Archiver(ArchiveSources sources, ArchiveOptions options) {
    ServiceContext context = sources.context();
    this.sources = sources;
    this.options = options;
    this.rng = sources.rng();
    this.status =
        new ArchiveStatus(context.time(), context.log(), options.policy().intervalMillis());
    this.lane = context.scheduler().lane("archive");
    this.baseLane = context.scheduler().lane("archive-base");
    this.keyGuard = new KeyGuard(options, context.log());
    this.freshness = new FreshnessCheck(sources);
    this.retentionClock = new RetentionClock(context.time(), options.policy().retentionMillis());
    sources.journal().enable(options.journalBytes());
    context.memberStatus().listen(_ -> lane.execute(this::followLeadership));
  }

  /** Returns the archiver's progress and failures. */
  public ArchiveStatus status() {
    return status;
  }

  /**
   * Uploads the entries that have been applied so far, without retrying, and stops. The returned
   * stage completes on a lane. A slow object store delays the stage, so callers should wait with a
   * timeout.
   */
  public CompletionStage<Void> stop() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    lane.execute(() -> {
      stopped = true;
      freshness.stop();
      if (term != null && term.deltas != null) {
        term.worker.run(term.deltas::catchUp);
      }
      followLeadership();
      done.complete(null);
    });
    return done;
  }

  private void followLeadership() {
    Leadership leadership = sources.context().memberStatus().leadership();
    boolean leads = leadership.self() && !stopped;
    if (term != null && (!leads || term.number != leadership.term())) {
      leftRevision = status.head().revision();
      term.end();
      term = null;
      status.leading(false);
    }
    boolean follows = !stopped && !leadership.self() && leadership.leader() != 0;
    if (check != null && !follows) {
      check.end();
      check = null;
    }
    if (check == null && follows) {
      check = new UploadCheck(sources, options, status, baseLane, leftRevision);
      leftRevision = 0;
    }
    if (term == null && leads) {
      status.leading(true);
      term = new Term(leadership.term());
      term.worker.run(term::begin);
    }
  }

  /**
   * The archiver's work during one term as leader. It finds the cluster's timeline and newest
   * delta, and then starts the uploads. It begins again if the archive does not end where the
   * uploads have left it.
   */
  @OnLane("archive")
  private final class Term {

    private final long number;
    private final Worker worker = new Worker(sources, lane, status, ArchiveStatus.Activity.DELTA);
    private final RecordFeed records = new RecordFeed(sources);
    private @Nullable DeltaShipper deltas;
    private @Nullable BaseKeeper bases;

    Term(long number) {
      this.number = number;
    }

    void begin() {
      deltas = null;
      worker.when(flushCommitted(), this::readTimeline, this::begin);
    }

    private CompletionStage<Void> flushCommitted() {
      // A timeline has no gap in its revisions, so it begins after a raise.
      return sources
          .context()
          .barrier()
          .pass()
          .thenCompose(_ -> sources.raise().complete())
          .thenCompose(_ -> sources.flushed().flush());
    }

    void end() {
      worker.end();
      records.close();
      endBases();
    }

    private void endBases() {
      if (bases != null) {
        bases.end();
        bases = null;
        status.unbased();
      }
    }

    private void readTimeline() throws IOException {
      ArchivePosition stored = ArchivePosition.read(sources, options);
      if (stored.id() == 0 || !keyGuard.mayContinue(stored.id())) {
        drawTimeline();
      } else {
        findHead(stored.id(), stored.timeline());
      }
    }

    private void drawTimeline() {
      endBases();
      emptyId = keyGuard.drawId(rng);
      worker.when(
          sources.context().proposer().propose(new Command.ArchiveTimeline(emptyId)),
          this::begin,
          this::begin);
    }

    private void findHead(long id, Timeline timeline) throws IOException {
      ArchiveEnd end = ArchiveEnd.find(timeline, sources.state().appliedIndex());
      try {
        keyGuard.check(timeline, end.delta());
        if (end.delta() == null) {
          keyGuard.checkOtherTimelines();
        }
      } catch (KeyGuard.MissingKeyException e) {
        endBases();
        throw e;
      }
      if (end.delta() == null && id != emptyId) {
        emptyId = id;
        status.gap();
        sources
            .log()
            .warn(
                "the archive lacks this cluster's timeline, so earlier revisions cannot be restored"
                    + " from it; starting the timeline. Unless the URL is new or the cluster is a"
                    + " copy, check --archive-url and mount the archive's volume",
                field("timeline", timeline.name()));
      }
      // Wait for a read barrier first. It ensures that this member has applied all entries archived
      // by earlier leaders.
      worker.when(flushCommitted(), () -> resume(timeline, end), this::begin);
    }

    private void resume(Timeline timeline, ArchiveEnd end) {
      EventLog log = sources.log();
      boolean continues;
      try (StorageView view = sources.flushed().engine().view()) {
        continues = end.isPartOf(view);
      }
      if (!continues) {
        log.warn(
            "the archive has changes that this cluster lacks, because the cluster's data is a copy"
                + " or has lost writes; starting a new timeline",
            field("former-timeline", timeline.name()),
            field("archived-revision", end.revision()),
            field("revision", sources.state().revision()));
        drawTimeline();
        return;
      }
      if (bases != null && !bases.timeline().equals(timeline)) {
        endBases();
      }
      BaseKeeper keeper = bases != null ? bases : startBases(timeline, end);
      bases = keeper;
      DeltaShipper.Listener listener =
          new DeltaShipper.Listener() {
            @Override
            public void reached(Segment head, boolean mayNeedBase) {
              emptyId = 0;
              keeper.deltasReached(head, mayNeedBase);
            }

            @Override
            public void lostHead() {
              begin();
            }
          };
      deltas =
          new DeltaShipper(
              sources, options, timeline, rng, records, worker, status, listener, end.delta());
      worker.run(deltas::round);
    }

    private BaseKeeper startBases(Timeline timeline, ArchiveEnd end) {
      sources
          .log()
          .info(
              "archiving",
              field("timeline", timeline.name()),
              field("archived-revision", end.revision()),
              field("key-id", options.keys().toString()));
      BaseKeeper keeper =
          new BaseKeeper(
              sources,
              options,
              timeline,
              status,
              retentionClock,
              baseLane,
              rng.split("bases " + rng.next()));
      keeper.start();
      return keeper;
    }
  }
}
