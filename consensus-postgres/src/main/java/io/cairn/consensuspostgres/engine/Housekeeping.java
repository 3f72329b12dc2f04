// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Keeps the journal small. Also loads the journal's snapshot when this member needs entries that
 * the log no longer holds.
 *
 * <p>The leader repeats three steps. It closes the current segment when the segment is large
 * enough, stores a snapshot that covers the segment, and drops the segment. The journal's head
 * shows which step is next, so a new leader can continue the sequence.
 *
 * <p>After a member has diverged, the snapshot is distrusted, because that member may have stored
 * it. The leader then replaces it, and members that need a snapshot wait.
 */
@OnLane("journal")
final class Housekeeping {
  private static final int STORE_PAUSES_MAX = 64;

  private final Journal journal;
  private final Snapshots snapshots;
  private final Attendance attendance;
  private final Delivery delivery;
  private final JournalConsensus.Environment environment;
  private final Lane lane;
  private final SnapshotPolicy policy;
  private final UploadPacer pacer = new UploadPacer();

  /**
   * The pause between housekeeping steps. The pause also gives the state machine time to flush the
   * entries from the closed segment. It is left out while the log grows quickly, unless a step has
   * failed.
   */
  private final long pauseNanos;

  private boolean busy;
  private long nextStepNanos;

  /**
   * The earliest time at which storing a snapshot may be tried again. Retries back off, because
   * each attempt may fill up the database's disk.
   */
  private long nextStoreNanos;

  private final List<CompletableFuture<Void>> unreportedDivergences = new ArrayList<>();

  /** Whether the next head may have been read before the last step took effect. */
  private boolean mayBeStale;

  private int storePauses = 1;
  private String lastFailure = "";

  Housekeeping(
      Journal journal,
      Snapshots snapshots,
      Attendance attendance,
      Delivery delivery,
      JournalConsensus.Environment environment,
      Lane lane,
      SnapshotPolicy policy,
      long pauseNanos) {
    this.journal = journal;
    this.snapshots = snapshots;
    this.attendance = attendance;
    this.delivery = delivery;
    this.environment = environment;
    this.lane = lane;
    this.policy = policy;
    this.pauseNanos = pauseNanos;
    this.nextStepNanos = environment.time().nanos();
    this.nextStoreNanos = nextStepNanos;
  }

  /** Marks the journal's snapshot as distrusted before any other step. */
  void distrustSnapshot(CompletableFuture<Void> marked) {
    unreportedDivergences.add(marked);
  }

  /**
   * Begins the next housekeeping step, if one is due.
   *
   * @param head the journal's state, from the response that has just been delivered
   */
  void step(Head head, boolean leads, long applied) {
    pacer.observe(head);
    boolean hurries =
        lastFailure.isEmpty() && head.segmentBytes() > Scale.bytes(UploadPacer.SLACK_BYTES);
    if (busy || (!hurries && environment.time().nanos() - nextStepNanos < 0)) {
      return;
    }
    // The database may hold the old snapshot, the segment and the new snapshot at the same time.
    // This threshold keeps their total below three times the size of a snapshot.
    boolean full =
        head.segmentBytes() > Math.max(policy.segmentBytesMin(), head.snapshot().bytes() / 3 * 2);
    if (!unreportedDivergences.isEmpty()) {
      List<CompletableFuture<Void>> reported = List.copyOf(unreportedDivergences);
      run(
          "mark the snapshot as distrusted",
          journal.distrustSnapshot(),
          _ -> {
            unreportedDivergences.subList(0, reported.size()).clear();
            reported.forEach(marked -> marked.complete(null));
          });
    } else if (mayBeStale) {
      mayBeStale = false;
    } else if (delivery.held() < head.start()) {
      if (!head.isComplete()) {
        explainWait(
            "the database has no snapshot yet, so this member waits; the member that was started"
                + " with --force-new-cluster must run until it has stored one");
      } else if (head.isSnapshotDistrusted() && !policy.loadsDistrusted()) {
        explainWait(
            "the snapshot in the database may come from a member with diverged data, so this member"
                + " waits until the leader has replaced it; start a voter that has its data. If"
                + " none is left, restore a backup, or load the snapshot with --accept-data-loss");
      } else {
        delivery.awaitSnapshot(head.start());
        load(head.snapshot());
      }
    } else if (!head.isComplete()) {
      store(head);
    } else if (!leads) {
      return;
    } else if (head.isSnapshotDistrusted() || head.snapshot().index() < head.boundary()) {
      if (applied >= head.boundary() && environment.time().nanos() - nextStoreNanos >= 0) {
        store(head);
      }
    } else if (head.boundary() == head.start()) {
      if (full) {
        run("close a segment of the log", journal.rotate(), _ -> {});
      }
    } else if (full || !attendance.isNeeded(head.boundary())) {
      run("trim the log", journal.trim(), _ -> {});
    }
  }

  private void explainWait(String message) {
    if (!message.equals(lastFailure)) {
      lastFailure = message;
      environment.log().warn(message, field("journal", journal.location()));
    }
  }

  private void load(StoredSnapshot snapshot) {
    log("loading a snapshot from the database", snapshot);
    run("load the snapshot", snapshots.load(snapshot), point -> delivery.installed(point.index()));
  }

  private void store(Head head) {
    nextStoreNanos = environment.time().nanos() + storePauses * pauseNanos;
    storePauses = Math.min(2 * storePauses, STORE_PAUSES_MAX);
    run(
        "store a snapshot",
        snapshots.store(environment.rng().next() | 1, head.epoch(), pacer),
        stored -> {
          storePauses = 1;
          // A snapshot that misses the boundary is repeated when the state machine has flushed.
          nextStoreNanos =
              environment.time().nanos() + (stored.index() < head.boundary() ? pauseNanos : 0);
          log("stored a snapshot in the database", stored);
        });
  }

  private void log(String message, StoredSnapshot snapshot) {
    environment
        .log()
        .info(message, field("snapshot-index", snapshot.index()), field("bytes", snapshot.bytes()));
  }

  private <T> void run(String what, CompletionStage<T> step, Consumer<T> done) {
    busy = true;
    lane.whenDone(
        step,
        (result, failure) -> {
          busy = false;
          nextStepNanos = environment.time().nanos() + pauseNanos;
          String why = failure == null ? "" : JournalException.describe(failure);
          if (failure == null) {
            mayBeStale = true;
            done.accept(result);
          } else if (!why.equals(lastFailure)) {
            environment.log().warn("failed to " + what + "; retrying", field("error", why));
          }
          lastFailure = why;
        });
  }
}
