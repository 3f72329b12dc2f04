// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.repair;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.directory.DamageMarks;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.maintenance.CorruptionAlarm;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.snapshot.ReplacementEngine;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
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
      EngineHome engines,
      Consensus consensus,
      PeerNetwork network,
      Scheduler scheduler,
      long cluster,
      long indexBytes) {}

  /** Whether an engine can be rebuilt with this kind of consensus. */
  public static boolean isPossibleWith(Consensus consensus) {
    return consensus.fetchesSnapshots() || !consensus.needsMajority();
  }

  /**
   * Searches {@code failure} and its causes for an exception that reports a damaged storage engine.
   */
  public static Optional<StorageException.Damaged> findDamage(Throwable failure) {
    for (Throwable at = failure; at != null; at = at.getCause()) {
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
  public synchronized boolean request(StorageException.Damaged damage) throws IOException {
    if (marks.findCause().isPresent()) {
      return false;
    }
    if (isPending()) {
      // The replacement engine is damaged too. Abandon the current repair, so that the next rebuild
      // counts as a new repair.
      repairs.abandon();
    }
    marks.mark(String.valueOf(damage.getMessage()));
    return true;
  }

  /**
   * Finishes any rebuild step left over from an earlier startup. Returns why the engine in use is
   * marked as damaged, if it is.
   */
  public Optional<String> findCause(EngineDirectories engines) throws IOException {
    engines.prepare();
    marks.keepReplaced(repairs);
    return marks.findCause();
  }

  /** Abandons the rebuild of a marked engine. The mark stays. */
  public void skip(String cause) throws IOException {
    log.warn(
        "the storage engine was found to be damaged, or to hold different data than the"
            + " other members; it is used nevertheless, because automatic repair is disabled"
            + " for this start",
        field("cause", cause));
    if (isPending()) {
      repairs.abandon();
    }
  }

  /** Records a {@link #fetch} and frees space for it, or throws {@link Repairs.TooMany}. */
  public void prepareFetch(EngineDirectories engines, String cause) throws IOException {
    repairs.begin(Repair.Kind.REBUILD, cause);
    repairs.freeSpaceToReplace(engines.current());
  }

  /** Switches to an empty engine for a shared log to fill, or throws {@link Repairs.TooMany}. */
  public void refill(EngineDirectories engines, String cause) throws IOException {
    repairs.begin(Repair.Kind.REBUILD, cause);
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

    /** Stops consensus. The next start resumes an unfinished transfer. */
    public void stop() {
      consensus.stop();
      replacement.close();
    }
  }

  /** Begins to fetch a snapshot. The network must be started afterwards. */
  public Fetch fetch(Parts parts) {
    new PeerCalls(parts.network())
        .serve(_ -> CompletableFuture.completedFuture(new PeerResponse.NotNow()));
    Lane lane = parts.scheduler().lane("background");
    Fetch fetch = new Fetch(parts, lane, log);
    remind(fetch, parts.scheduler(), lane);
    return fetch;
  }

  private void remind(Fetch fetch, Scheduler scheduler, Lane lane) {
    var _ =
        scheduler.after(
            REMINDER_NANOS,
            lane,
            () -> {
              if (fetch.installed.isDone()) {
                return;
              }
              if (!fetch.replacement.isReceiving()) {
                log.error(
                    "the storage engine of this member must be rebuilt, but no leader has sent a"
                        + " snapshot; nothing has been removed, and the member keeps waiting. Start"
                        + " the other members. If the intact members are not a majority, decide"
                        + " which data to keep: start an intact member with --force-new-cluster, or"
                        + " restore a backup. To start this member on its old engine, which may"
                        + " have wrong data, use --auto-repair=false. If this member was removed"
                        + " from its cluster, stop it");
              }
              remind(fetch, scheduler, lane);
            });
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
