// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.repair;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.directory.DamageMarks;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.maintenance.CorruptionAlarm;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.snapshot.ReplacementEngine;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Replaces a member's damaged storage engine. The member's log must be intact. Each step is
 * durable, and after a restart the rebuild continues with the next step.
 *
 * <ol>
 *   <li>{@link #request} marks the engine, and the member stops.
 *   <li>The next start does not open that engine: {@link #fetch} loads a snapshot into a new engine
 *       and switches to that engine. The member then stops again.
 *   <li>The third start is an ordinary one. {@link #findCause} moves the old engine aside, and
 *       {@link #finish} ends the repair once the member is serving clients.
 * </ol>
 *
 * <p>If the log is shared, the rebuild needs no other member. The member starts with an empty
 * engine and fills the engine from the log.
 */
@ThreadSafe
public final class EngineRebuild {
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final DamageMarks marks;
  private final Repairs repairs;
  private final EventLog log;

  /** Creates an instance for the data directory {@code disk}. */
  public EngineRebuild(Disk disk, Repairs repairs, EventLog log) {
    this.marks = new DamageMarks(disk);
    this.repairs = repairs;
    this.log = log;
  }

  /**
   * The components that are needed to fetch a snapshot.
   *
   * @param indexBytes the memory limit of the key index
   */
  public record Parts(
      EngineDirectories engines,
      Consensus consensus,
      PeerNetwork network,
      Scheduler scheduler,
      long cluster,
      long indexBytes) {}

  /** Whether an engine can be rebuilt with this kind of consensus. */
  public static boolean isPossibleWith(Consensus consensus) {
    return consensus.fetchesSnapshots() || consensus instanceof SharedLogConsensus;
  }

  /**
   * Searches {@code failure} and its causes for an exception that reports a damaged storage engine.
   * A plugin that wraps one in {@code Failed} has judged that it is not damage (D4).
   */
  public static Optional<StorageException.Damaged> findDamage(Throwable failure) {
    for (Throwable at = failure;
        at != null && !(at instanceof StorageException.Failed);
        at = at.getCause()) {
      if (at instanceof StorageException.Damaged damage) {
        return Optional.of(damage);
      }
    }
    return Optional.empty();
  }

  /**
   * Records durably that the engine in use must be rebuilt at the next start. Returns false if that
   * was already recorded.
   */
  public synchronized boolean request(Finding finding) throws IOException {
    if (marks.findCause().isPresent()) {
      if (finding.kind() == Finding.Kind.DIVERGENCE) {
        marks.mark(finding); // No examination may clear this engine.
      }
      return false;
    }
    if (isPending()) {
      // The replacement engine is damaged too. Abandon the current repair, so that the next rebuild
      // counts as a new repair.
      repairs.abandon();
    }
    marks.mark(finding);
    return true;
  }

  /**
   * Finishes any rebuild step left over from an earlier startup. Returns why the engine in use is
   * marked as damaged, if it is.
   */
  public Optional<Finding> findCause(EngineDirectories engines) throws IOException {
    engines.prepare();
    marks.keepReplaced(repairs);
    return marks.findCause();
  }

  /** Abandons the rebuild of a marked engine. The mark stays. */
  public void skip(Finding cause) throws IOException {
    log.warn(
        "the storage engine was found to be damaged, or to hold different data than the"
            + " other members; it is used nevertheless, because automatic repair is disabled"
            + " for this start",
        field("cause", cause.text()));
    if (isPending()) {
      repairs.abandon();
    }
  }

  /** Records a {@link #fetch} and frees space for it, or throws {@link Repairs.TooMany}. */
  public void prepareFetch(EngineDirectories engines, Finding cause) throws IOException {
    repairs.begin(cause);
    repairs.freeSpaceToReplace(engines.current());
  }

  /** Switches to an empty engine for a shared log to fill, or throws {@link Repairs.TooMany}. */
  public void refill(EngineDirectories engines, Finding cause) throws IOException {
    repairs.begin(cause);
    engines.discardNext();
    engines.openNext().close();
    var _ = engines.switchToNext();
    marks.keepReplaced(repairs);
  }

  /** A snapshot download in progress. The member must stop when the download has ended. */
  public static final class Fetch {
    private final Consensus consensus;
    private final ReplacementEngine replacement;
    private final CompletableFuture<Void> installed;
    private final CompletableFuture<Void> cleared = new CompletableFuture<>();

    // Written by the thread that stops the member, read by the examination.
    private volatile boolean stopped;

    private Fetch(Parts parts, Lane lane, EventLog log) {
      this.consensus = parts.consensus();
      this.replacement =
          new ReplacementEngine(parts.engines(), parts.cluster(), parts.indexBytes(), lane, log);
      this.installed = consensus.fetchSnapshot(replacement::receive).toCompletableFuture();
    }

    /**
     * Completes on a lane when the new engine is in use, or fails if no member will send a
     * snapshot.
     */
    public CompletableFuture<Void> installed() {
      return installed;
    }

    /** Completes on a lane if the old engine proves intact, so that no snapshot is needed. */
    public CompletableFuture<Void> cleared() {
      return cleared;
    }

    private boolean isWaiting() {
      return !stopped && !installed.isDone() && !replacement.isReceiving();
    }

    /** Stops consensus. The next start resumes an unfinished transfer. */
    public void stop() {
      stopped = true;
      consensus.stop();
      replacement.close();
    }
  }

  /** Begins to fetch a snapshot. The network must be started afterwards. */
  public Fetch fetch(Parts parts, Finding cause) {
    new PeerCalls(parts.network())
        .serve(_ -> CompletableFuture.completedFuture(new PeerResponse.NotNow()));
    Lane lane = parts.scheduler().lane("background");
    Fetch fetch = new Fetch(parts, lane, log);
    TaskGroup reminders = new TaskGroup(parts.scheduler(), lane);
    reminders.every(REMINDER_NANOS, () -> remind(fetch));
    var _ = fetch.installed.whenComplete((_, _) -> reminders.stop());
    if (cause.kind() == Finding.Kind.FAILED_START || cause.kind() == Finding.Kind.UNREADABLE) {
      String engine = parts.engines().current();
      var _ =
          parts
              .scheduler()
              .after(
                  REMINDER_NANOS / 2,
                  parts.scheduler().lane("examination"),
                  () -> {
                    try {
                      if (fetch.isWaiting()) {
                        examine(parts.engines(), engine, cause, fetch);
                      }
                    } catch (IOException | StorageException e) {
                      log.error(
                          "cannot examine the old storage engine", field("error", e.toString()));
                    }
                  });
    }
    return fetch;
  }

  /**
   * Clears the mark if this examination has failed before and passes now. Passing alone proves too
   * little: it does not show a missing record. For the same reason, only the finding of a start is
   * examined, which the next start checks again.
   */
  private void examine(EngineDirectories engines, String directory, Finding cause, Fetch fetch)
      throws IOException {
    try (StorageEngine engine = engines.openForExamination(directory)) {
      if (!EngineExamination.readAll(engine, fetch::isWaiting)
          || cause.kind() != Finding.Kind.UNREADABLE) {
        return;
      }
    } catch (StorageException.Damaged e) {
      log.warn("the old storage engine is unreadable", field("error", e.toString()));
      marks.mark(directory, new Finding(Finding.Kind.UNREADABLE, 0, cause.text()));
      return;
    }
    repairs.abandon();
    marks.unmark(directory);
    fetch.cleared.complete(null);
  }

  private void remind(Fetch fetch) {
    if (!fetch.replacement.isReceiving()) {
      log.error(
          "the storage engine of this member must be rebuilt, but no leader has sent a"
              + " snapshot; nothing has been removed, and the member keeps waiting. Start"
              + " the other members. If an option of the storage has changed, correct it"
              + " and restart: an engine that failed at a start is examined again. To run"
              + " on that engine, which may have wrong data, use --auto-repair=false."
              + " Only if that fails and the intact members are not a majority, accept a"
              + " loss: start one of them with --force-new-cluster, or restore a backup."
              + " If this member was removed from its cluster, stop it");
    }
  }

  /**
   * Finishes a pending rebuild: clears any corruption alarm, and then records that the repair is
   * complete. If the member crashes between these steps, it repeats both at the next startup. Call
   * this method when the member has caught up.
   */
  public void finish(CorruptionAlarm alarm) {
    if (isPending()) {
      alarm.clear(this::recordFinish);
    }
  }

  private synchronized void recordFinish() {
    try {
      if (isPending() && marks.findCause().isEmpty()) {
        repairs.finish();
      }
    } catch (IOException e) {
      log.warn(
          "cannot record that the repair has finished; the member will record it at its next start",
          field("error", e.toString()));
    }
  }

  /**
   * Cancels a requested rebuild. Call this method when the member has been forced to form a new
   * cluster. That cluster has no other copy of the data to rebuild from.
   */
  public synchronized void cancel() throws IOException {
    marks.unmark();
  }

  private boolean isPending() {
    return repairs.findPending().filter(repair -> repair.kind() == Repair.Kind.REBUILD).isPresent();
  }
}
