// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.internal.LazyLane;
import io.cairn.kernel.admission.SpaceAccount;
import io.cairn.kernel.admission.WriteAdmission;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.PeerHealth;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.maintenance.Downgrades.Version;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The maintenance service. Alarms and downgrades go through the log; everything else concerns this
 * member alone.
 */
@ThreadSafe
public final class MaintenanceFacade implements MaintenanceService {
  /**
   * The components that only this service uses.
   *
   * @param compacted gives a future that completes when all compactions so far have freed their
   *     records
   * @param reclaimLane the lane on which the engine frees space, which may take long
   */
  public record Parts(
      RevisionPins pins,
      FlushedEngine flushed,
      AlarmRegistry alarms,
      MemberRegistry members,
      PeerHealth health,
      SpaceAccount account,
      WriteAdmission admission,
      Supplier<CompletableFuture<Void>> compacted,
      Lane reclaimLane,
      RequestMetrics metrics) {}

  /**
   * The maximum number of alarms. A limit is needed because clients can raise alarms for arbitrary
   * member IDs, and every member keeps all alarms in memory.
   */
  static final int ALARMS_MAX = 1024;

  private final ServiceContext context;
  private final Parts parts;
  private final MemberStatus memberStatus;
  private final EngineScans reads;
  private final SpaceReclaimer spaceReclaimer;
  private final LeaderTransfer transfer;

  /**
   * Readiness depends on the status. It must not wait behind a scan, whose next step may have to
   * skip millions of deleted records.
   */
  private final LazyLane statusLane;

  /** Creates the maintenance service. */
  public MaintenanceFacade(ServiceContext context, Parts parts) {
    this.context = context;
    this.parts = parts;
    this.memberStatus = context.memberStatus();
    this.statusLane = new LazyLane(context.scheduler(), "status");
    this.reads = new EngineScans(parts.flushed(), context.background(), context.log());
    memberStatus.whenWithdrawn(reads::stopBackups);
    this.spaceReclaimer =
        new SpaceReclaimer(parts.flushed(), parts.reclaimLane(), parts.account(), context.log());
    this.transfer =
        new LeaderTransfer(memberStatus, context.consensus(), parts.health(), context.log());
  }

  /**
   * Cancels running hash computations and backups. The future completes when all their engine views
   * are closed. The background lane must keep running until then.
   */
  public CompletableFuture<Void> stop() {
    spaceReclaimer.stop();
    return reads.stop();
  }

  /**
   * Transfers leadership before this member stops. The stage completes at once if this member is
   * not the leader.
   */
  public CompletionStage<Void> handOver() {
    return transfer.beforeStop();
  }

  @Override
  public CompletableFuture<Alarms> alarm(Caller caller, Alarm.Action action, Alarm alarm) {
    Reason refusal = memberStatus.rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    boolean raisesUnknown = action == Alarm.Action.ACTIVATE && alarm.kind() == Alarm.Kind.UNKNOWN;
    if (action == Alarm.Action.UNKNOWN || raisesUnknown) {
      return StoreFutures.refused(new Reason.UnknownAction());
    }
    Function<Identity, CompletableFuture<Alarms>> propose =
        identity ->
            action == Alarm.Action.ACTIVATE
                    && parts.alarms().list(Alarm.Kind.NONE).size() >= ALARMS_MAX
                ? StoreFutures.refused(new Reason.TooManyAlarms())
                : context
                    .proposer()
                    .propose(new Command.AlarmCommand(action, alarm), identity, caller);
    return action == Alarm.Action.GET
        ? context.callers().known(caller, propose)
        : context.callers().administer(caller, propose);
  }

  @Override
  public CompletableFuture<Status> status(Caller caller) {
    Reason refusal = memberStatus.rejectionWithoutLeader(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    return context
        .callers()
        .known(
            caller,
            identity -> {
              CompletableFuture<Status> result = new CompletableFuture<>();
              statusLane.execute(() -> completeStatus(result));
              return result;
            });
  }

  private void completeStatus(CompletableFuture<Status> result) {
    StorageSize size;
    try {
      size = parts.account().measure();
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(StoreFutures.unwrapped(e));
      return;
    }
    State state = context.statePublisher().state();
    // The commit index from consensus may be older than the published state. Every applied entry is
    // committed, so take the larger of the two indexes.
    long committedIndex =
        Math.max(context.consensus().status().committedIndex(), state.appliedIndex());
    result.complete(
        new Status(
            memberStatus.header(state.revision()),
            size.allocatedBytes(),
            size.inUseBytes(),
            context.options().effectiveQuotaBytes(),
            memberStatus.leadership().leader(),
            committedIndex,
            state.appliedIndex(),
            memberStatus.isLearner(),
            parts.members().membership().downgradeTarget(),
            parts.alarms().list(Alarm.Kind.NONE),
            parts.admission().listReachedLimits()));
  }

  @Override
  public CompletableFuture<Void> defragment(Caller caller) {
    // Wait until compactions have freed their records. When a store is full, the operator compacts
    // it, defragments it and disarms the alarm. If defragmentation returned before the space was
    // free, the alarm would be raised again.
    return context.administer(
        caller, () -> StoreFutures.then(parts.compacted().get(), _ -> reclaim()));
  }

  /**
   * A backup keeps space in use, so the work is repeated after it. The reclaimer logs a failure.
   */
  private CompletableFuture<Void> reclaim() {
    reads.afterBackups(() -> {
      var _ = spaceReclaimer.reclaim();
    });
    return spaceReclaimer.reclaim();
  }

  @Override
  public CompletableFuture<Hash> hash(Caller caller) {
    return context.administer(
        caller,
        () ->
            StoreFutures.then(
                parts.metrics().hash(() -> reads.read(caller.call(), ContentHash::new)),
                hash -> CompletableFuture.completedFuture(new Hash(header(), hash))));
  }

  @Override
  public CompletableFuture<KvHash> hashKv(Caller caller, long revision) {
    return context.administer(caller, () -> hashHistory(caller, revision));
  }

  /** Hashes without checking the caller, so it also works on a learner. */
  CompletableFuture<KvHash> hashHistory(Caller caller, long revision) {
    return parts.metrics().revisionHash(() -> computeHash(caller, revision));
  }

  private CompletableFuture<KvHash> computeHash(Caller caller, long revision) {
    State state = context.statePublisher().state();
    if (revision < 0) {
      return CompletableFuture.completedFuture(
          hashResponse(HistoryHash.ofNothing(state.compactRevision(), revision)));
    }
    if (revision > state.revision()) {
      return StoreFutures.refused(new Reason.FutureRevision());
    }
    if (revision > 0 && revision < state.compactRevision()) {
      return StoreFutures.refused(new Reason.Compacted(state.compactRevision()));
    }
    RevisionPins.Pin pin = parts.pins().pinAll();
    CompletableFuture<HistoryHash.Outcome> hash =
        reads.read(caller.call(), view -> HistoryHash.open(view, () -> index(pin), revision));
    var _ = hash.whenComplete((outcome, failure) -> pin.close());
    return StoreFutures.then(
        hash, outcome -> CompletableFuture.completedFuture(hashResponse(outcome)));
  }

  /**
   * Hashes a window. The future fails if this member has compacted beyond the window's compact
   * revision.
   */
  CompletableFuture<WindowHash.Result> hashWindow(PeerRequest.WindowHash window) {
    RevisionPins.Pin pin;
    try {
      pin = parts.pins().pin(window.compactRevision());
    } catch (StoreException compacted) {
      return CompletableFuture.failedFuture(compacted);
    }
    CompletableFuture<?> applied =
        context.statePublisher().state().revision() < window.neededRevision()
            ? context.barrier().pass()
            : CompletableFuture.completedFuture(null);
    return applied
        .thenCompose(_ ->
            reads.read(Caller.Call.ENDLESS, view -> new WindowHash(view, () -> index(pin), window)))
        .whenComplete((_, _) -> pin.close());
  }

  /** Opens a view of the latest index in which the pinned revision is readable. */
  private IndexView index(RevisionPins.Pin pin) {
    StateView view = StateView.pin(context.statePublisher());
    try {
      pin.check();
    } catch (StoreException overtaken) {
      view.close();
      throw overtaken;
    }
    return view.keys();
  }

  private KvHash hashResponse(HistoryHash.Outcome outcome) {
    return new KvHash(header(), outcome.hash(), outcome.compactRevision(), outcome.hashRevision());
  }

  @Override
  public CompletableFuture<BackupStream> backup(Caller caller) {
    Reason refusal = memberStatus.rejectionWithoutLeader(caller);
    return refusal != null
        ? StoreFutures.refused(refusal)
        : context
            .callers()
            .administer(
                caller, _ -> StoreFutures.then(passBarrier(caller), _ -> backup(caller.call())));
  }

  /** A member that is cut off would otherwise save an old state, and report success. */
  private CompletableFuture<State> passBarrier(Caller caller) {
    return context
        .barrier()
        .pass(caller)
        .exceptionallyCompose(failure ->
            StoreFutures.cause(failure) instanceof StoreException refusal
                    && refusal.reason() instanceof Reason.Stopped
                ? CompletableFuture.failedFuture(refusal)
                : CompletableFuture.failedFuture(
                    Refusal.FAILED_PRECONDITION.because(
                        "this member cannot confirm that it has all acknowledged writes; take the"
                            + " backup from another member. If the majority is lost, stop this"
                            + " one, and run 'cairnutl snapshot save FILE --data-dir DIR'")));
  }

  private CompletableFuture<BackupStream> backup(Caller.Call call) {
    parts.metrics().backup(call);
    return reads.backup(call);
  }

  @Override
  public CompletableFuture<Void> moveLeader(Caller caller, long target) {
    return context.administer(caller, () -> transfer.to(target, caller.call()));
  }

  @Override
  public CompletableFuture<Downgrade> downgrade(
      Caller caller, DowngradeAction action, String version) {
    return context.administer(
        caller,
        () ->
            switch (action) {
              case VALIDATE -> validated(caller, version, this::downgraded);
              case ENABLE ->
                  validated(caller, version, target -> prepare(caller, target.text() + ".0"));
              case CANCEL -> prepare(caller, "");
              case UNKNOWN -> StoreFutures.refused(new Reason.UnknownAction());
            });
  }

  private CompletableFuture<Downgrade> validated(
      Caller caller, String text, Function<Version, CompletableFuture<Downgrade>> next) {
    Version target = Downgrades.parse(text).orElse(null);
    if (target == null) {
      return StoreFutures.refused(new Reason.DowngradeVersionMalformed());
    }
    if (parts.members().membership().clusterVersion().isEmpty()) {
      return StoreFutures.refused(new Reason.ClusterVersionUnknown());
    }
    return StoreFutures.then(
        context.barrier().pass(caller),
        state -> {
          Reason refusal = Downgrades.rejectionFor(parts.members().membership(), target);
          return refusal != null ? StoreFutures.refused(refusal) : next.apply(target);
        });
  }

  private CompletableFuture<Downgrade> prepare(Caller caller, String target) {
    return StoreFutures.then(
        context.proposer().propose(new Command.DowngradeInfo(target), Identity.ANONYMOUS, caller),
        done -> downgraded(target));
  }

  private CompletableFuture<Downgrade> downgraded(Object done) {
    String version = parts.members().membership().clusterVersion();
    return CompletableFuture.completedFuture(
        new Downgrade(header(), Downgrades.parse(version).map(Version::text).orElse("")));
  }

  private ResponseHeader header() {
    return memberStatus.header(context.statePublisher().state().revision());
  }
}
