// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.maintenance.DamagedStorage;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.storage.StorageException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a damaged engine across a restart. When the damage makes the member fail, this class
 * requests a {@linkplain EngineRebuild rebuild}. It runs the rebuild at the next start.
 */
@ThreadSafe
@Singleton
final class AutoRepair {
  private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final String CHECK = "repair";
  private static final HealthCheck.Problem AWAITS_REBUILD =
      new HealthCheck.Problem(
          HealthCheck.Severity.FAILURE,
          "The storage engine of this member is damaged or differs from the others.",
          "It is rebuilt when a majority of the members is intact and connected. The member's log"
              + " names the cause.");

  private final MemberSettings settings;
  private final MemberHost host;
  private final ForceOption force;
  private final Disk disk;
  private final Repairs repairs;
  private final TimeSource time;
  private final EventLog log;
  private final StoppedMember stopped;
  private final EngineRebuild rebuild;

  // Tells whether another copy of the data may exist, which a rebuild requires. The field is null
  // if rebuilds are disabled. It is written during startup, and read by the lane that handles a
  // failure.
  private volatile @Nullable Source source;

  // Whether the engine has worked with this start's options. The start or the kernel sets the
  // field, and the lane that handles a failure reads it.
  private volatile boolean hasRun;

  // Guarded by this.
  private boolean isRequested;

  // Only the steps of the start use this field.
  private CompletableFuture<Void> reported = CompletableFuture.allOf();

  private interface Source {
    boolean mayExist() throws IOException;
  }

  @Inject
  AutoRepair(
      MemberSettings settings,
      MemberHost host,
      ForceOption force,
      ConsensusSource consensus,
      Disk disk,
      Repairs repairs,
      TimeSource time,
      EventLog log) {
    this.settings = settings;
    this.host = host;
    this.force = force;
    this.stopped = consensus.stopped();
    this.disk = disk;
    this.repairs = repairs;
    this.time = time;
    this.log = log;
    this.rebuild = new EngineRebuild(disk, repairs, log);
  }

  /**
   * Prepares the engines of an open data directory. Returns the damage if the member must {@link
   * #fetch} a snapshot instead of opening the store.
   */
  Optional<Finding> prepare(EngineDirectories engines, Consensus consensus) throws IOException {
    if (settings.upkeep().autoRepair() && EngineRebuild.isPossibleWith(consensus)) {
      // Until a forced start has finished, this engine is the only copy.
      source =
          () ->
              !force.isPending()
                  && (consensus instanceof SharedLogConsensus || stopped.hasMetOthers(disk));
    }
    Optional<Finding> cause = rebuild.findCause(engines);
    if (force.isPending() && cause.isPresent()) {
      force.requireAcceptedLoss(
          "the storage engine is marked as damaged (" + cause.get().text() + ")");
    }
    StartAction.Engine action =
        StartAction.Engine.decide(
            cause.isPresent(),
            source != null && !force.isPending(),
            !(consensus instanceof SharedLogConsensus));
    switch (action) {
      case USE -> {}
      case USE_DAMAGED -> rebuild.skip(cause.orElseThrow());
      case FETCH -> {
        return cause;
      }
      case REFILL -> rebuild.refill(engines, cause.orElseThrow());
    }
    // The member may have stopped before its report of the divergence was stored.
    if (repairs
            .findPending()
            .filter(each -> each.finding().kind() == Finding.Kind.DIVERGENCE)
            .isPresent()
        && consensus instanceof SharedLogConsensus shared) {
      reported = shared.distrustSnapshot().toCompletableFuture();
    }
    if (!repairs.history().isEmpty()) {
      host.addCheck(CHECK, this::recentRepairs);
    }
    return Optional.empty();
  }

  /** Begins to fetch a snapshot. */
  EngineRebuild.Fetch fetch(EngineRebuild.Parts parts, Finding cause) {
    return rebuild.fetch(parts, cause);
  }

  /** Counts the fetch as a repair, and frees space for it. No peer may be connected yet. */
  void recordFetch(EngineDirectories engines, Finding damage) throws IOException {
    rebuild.prepareFetch(engines, damage);
  }

  /** The kernel's way to report damage; empty if {@link #prepare} has ruled out a rebuild. */
  Optional<DamagedStorage.Rebuild> callbacks() {
    // Register the health check only once it has something to report. Until then, /readyz lists the
    // same checks as etcd does.
    Runnable whenFound =
        () -> {
          hasRun = true;
          host.addCheck(CHECK, () -> List.of(AWAITS_REBUILD));
        };
    return Optional.ofNullable(source)
        .map(_ -> new DamagedStorage.Rebuild(whenFound, this::repairsAtNextStart));
  }

  /**
   * Completes when consensus has recorded this member's divergence, if there was one. The repair
   * must stay pending until then, so that the start after a crash reports it again.
   */
  CompletableFuture<Void> reported() {
    return reported;
  }

  /** Takes the engine of a member that has taken over for the right one. */
  void trustEngine() throws IOException {
    rebuild.cancel();
  }

  /** Marks a pending rebuild as finished. Call this method once the member is up to date. */
  void finish(Kernel kernel) throws IOException {
    hasRun = true;
    rebuild.finish(kernel.corruptionAlarm());
  }

  /**
   * Returns whether the next start will rebuild the engine. A rebuild is requested when {@code
   * failure} or an earlier failure was caused by engine damage.
   */
  synchronized boolean repairsAtNextStart(Throwable failure) {
    // Request a rebuild even if one was requested before. The earlier request marked an engine as
    // damaged, but a snapshot may have replaced that engine since then.
    isRequested |= request(failure);
    return isRequested;
  }

  private boolean request(Throwable failure) {
    Source known = source;
    Optional<StorageException.Damaged> damage = EngineRebuild.findDamage(failure);
    try {
      if (known == null || damage.isEmpty() || !known.mayExist()) {
        return false;
      }
      Finding finding = Finding.of(damage.get());
      return rebuild.request(hasRun ? finding : finding.atStart());
    } catch (IOException | IllegalStateException e) {
      log.error("cannot mark the storage engine as damaged", field("error", e.toString()));
      return false;
    }
  }

  private List<HealthCheck.Problem> recentRepairs() {
    long now = time.wallMillis();
    List<Repair> recent =
        repairs.history().stream()
            .filter(repair -> Math.abs(now - repair.begunMillis()) < DAY_MILLIS)
            .toList();
    if (recent.isEmpty()) {
      return List.of();
    }
    // The message omits the cause of the repair, because the cause may contain paths and keys.
    String what =
        ("This member has repaired itself %s in the last 24 hours. The latest repair"
                + " began at %s and was a %s.")
            .formatted(
                recent.size() == 1 ? "once" : recent.size() + " times",
                Instant.ofEpochMilli(recent.getLast().begunMillis())
                    .truncatedTo(ChronoUnit.SECONDS),
                recent.getLast().kind().label());
    return List.of(
        new HealthCheck.Problem(
            HealthCheck.Severity.WARNING,
            what,
            "The file repairs/HISTORY in its data directory names the cause. Check its disk and"
                + " memory."));
  }
}
