// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.admission.SpaceAccount;
import io.cairn.kernel.apply.Compactor;
import io.cairn.kernel.apply.KeySpace;
import io.cairn.kernel.apply.Recovery;
import io.cairn.kernel.apply.ReplicatedState;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.image.ImageKeeper;
import io.cairn.kernel.image.ImageLoader;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.maintenance.DamagedStorage;
import io.cairn.kernel.metrics.ApplyMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.ProposalTraces;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RecordCache;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.snapshot.EngineSnapshots;
import io.cairn.kernel.state.CachePreload;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.ReadLanes;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoreRetirement;
import io.cairn.kernel.state.StoredRecords;
import io.cairn.kernel.state.Throttling;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of the replicated state. The replica recovers the state from the engine,
 * applies entries, flushes the changes, compacts the history, and exchanges snapshots with other
 * members. It does not handle client requests.
 */
@ThreadSafe
final class Replica implements AutoCloseable {
  final LeaseRegistry leases = new LeaseRegistry();
  final MemberRegistry members;
  final AlarmRegistry alarms = new AlarmRegistry();
  final MemberStatus memberStatus;
  final StatePublisher statePublisher;
  final StoredRecords records;
  final RevisionPins pins;
  final ReadLanes readLanes;
  final EngineFlusher flush;
  final Throttling throttling;
  final Compactor compactor;
  final EngineSnapshots transfers;
  final ReplicatedState machine;
  final Lane background;
  final TaskGroup tasks;
  final ProposalTraces traces;
  final ChangeJournal journal;
  final DamagedStorage whenDamaged;
  final RecordCache cache;
  final SpaceAccount space;

  private final StoreRetirement retirement;
  private final Optional<ImageKeeper> imageKeeper;
  private final long recoveredFloor;

  /** Recovers the state from the storage engine in {@code parts}. See {@link Kernel#open}. */
  static Replica open(
      KernelOptions options,
      Kernel.Policy policy,
      Kernel.Parts parts,
      Kernel.Environment environment) {
    long indexBytes = options.memory().indexBytes();
    ImageLoader.Loaded image =
        parts
            .engines()
            .imageLocation()
            .map(location ->
                ImageLoader.load(location, parts.engine(), indexBytes, environment.log()))
            .orElse(null);
    KeyIndex index = image == null ? new KeyIndex(indexBytes) : image.index();
    Lane background = environment.scheduler().lane("background");
    RecordCache cache =
        new RecordCache(
            options.memory().cacheBytes(),
            environment.spareMemory(),
            environment.scheduler(),
            background,
            environment.time());
    try {
      return new Replica(options, policy, parts, environment, index, image, cache, background);
    } catch (RuntimeException e) {
      cache.close();
      index.close();
      throw e;
    }
  }

  private Replica(
      KernelOptions options,
      Kernel.Policy policy,
      Kernel.Parts parts,
      Kernel.Environment environment,
      KeyIndex index,
      ImageLoader.@Nullable Loaded image,
      RecordCache cache,
      Lane background) {
    Scheduler scheduler = environment.scheduler();
    this.cache = cache;
    this.readLanes = new ReadLanes(scheduler);
    // A member without access control cannot apply the entries of feature level ACCESS_CONTROL, so
    // it supports only the lower levels.
    this.members =
        new MemberRegistry(
            parts.access().isManageable() ? FeatureLevel.NEWEST : FeatureLevel.ACCESS_CONTROL - 1);
    ReplicatedState.Registries registries =
        new ReplicatedState.Registries(leases, members, alarms, parts.access());
    Recovery.Recovered recovered =
        new Recovery(
                parts.engine(),
                index,
                registries,
                options.recoverOnLanes() ? readLanes.all() : List.of())
            .run(new CachePreload(parts.engine(), cache));
    this.recoveredFloor = recovered.compactRevision();

    RecentLog recent = new RecentLog(recovered.revision(), options.memory().recentBytes());
    State state =
        new State(
            recovered.revision(),
            recovered.appliedIndex(),
            recovered.appliedTerm(),
            recovered.compactRevision(),
            recovered.index(),
            recent.published(),
            new StateStore(parts.engine(), index));
    this.statePublisher = new StatePublisher(state);
    this.memberStatus = new MemberStatus(options, policy.learnerServesReads());
    memberStatus.disputed(alarms.isDisputed());
    statePublisher.listen((_, _) -> memberStatus.disputed(alarms.isDisputed()));
    this.background = background;
    this.tasks = new TaskGroup(scheduler, background);
    this.traces =
        new ProposalTraces(environment.tracer(), memberStatus, new PeerCalls(parts.network()));
    this.whenDamaged =
        new DamagedStorage(
            memberStatus,
            parts.consensus(),
            parts.network(),
            tasks,
            background,
            environment.log(),
            policy.rebuild().map(this::withoutSnapshots));

    this.records = new StoredRecords(statePublisher, cache, whenDamaged);
    this.throttling = new Throttling(environment.time(), environment.log());
    this.flush =
        new EngineFlusher(
            statePublisher, recent, cache, scheduler, options.flush(), throttling, whenDamaged);
    this.space =
        new SpaceAccount(
            statePublisher,
            flush.engine(),
            flush::committedPutBytes,
            leases::count,
            environment.time(),
            options.memory().holdsData());
    this.pins =
        new RevisionPins(
            statePublisher,
            environment.time(),
            Math.min(options.effectiveQuotaBytes(), KernelOptions.DEFAULT_QUOTA_BYTES) / 4);
    this.compactor =
        new Compactor(
            scheduler, flush, pins, environment.time(), environment.log(), recovered.compacted());
    KeySpace keys =
        new KeySpace(
            index.writer(),
            recent,
            flush,
            records,
            leases,
            recovered.revision(),
            recovered.compactRevision());
    this.retirement = new StoreRetirement(scheduler, background);
    this.transfers =
        new EngineSnapshots(
            options.clusterId(),
            options.memberId(),
            statePublisher,
            parts.engines(),
            retirement,
            () -> parts.consensus().status().committedIndex(),
            background,
            environment.log(),
            whenDamaged);
    this.journal = new ChangeJournal(environment.time(), recovered.appliedIndex());
    this.machine =
        new ReplicatedState(
            recent,
            keys,
            registries,
            memberStatus,
            statePublisher,
            flush,
            compactor,
            pins,
            environment.probe(),
            transfers,
            new ApplyMetrics(
                environment.time(), environment.log(), environment.warnings().applyNanos()),
            traces::applied,
            journal);
    this.imageKeeper =
        parts
            .engines()
            .imageLocation()
            .map(_ ->
                new ImageKeeper(
                    parts.engines(),
                    image,
                    statePublisher,
                    flush,
                    scheduler,
                    environment.time(),
                    environment.log()));
  }

  /** An engine that awaits its rebuild must not be the source of a snapshot. */
  private DamagedStorage.Rebuild withoutSnapshots(DamagedStorage.Rebuild rebuild) {
    Runnable whenFound =
        () -> {
          transfers.distrust();
          rebuild.whenFound().run();
        };
    return new DamagedStorage.Rebuild(whenFound, rebuild.whenDiverged());
  }

  /**
   * Resumes freeing compacted records if the last restart interrupted that work. Call this method
   * before consensus starts.
   */
  void start() {
    compactor.start(machine, recoveredFloor);
    imageKeeper.ifPresent(ImageKeeper::start);
  }

  /** Stops compaction, and makes all applied entries durable in the engine. */
  @ActsAs("apply")
  void stop() {
    compactor.stop();
    flush.makeDurable();
    imageKeeper.ifPresent(ImageKeeper::stop);
  }

  /**
   * Releases all resources except the engine. Call this method if the kernel could not be created.
   */
  void discard() {
    cache.close();
    statePublisher.state().store().index().close();
  }

  /** Releases all resources. All reads must have finished. */
  @Override
  public void close() {
    transfers.close();
    retirement.close();
    statePublisher.state().store().close();
    cache.close();
  }
}
