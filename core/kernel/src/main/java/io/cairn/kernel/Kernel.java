// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import io.cairn.internal.Probe;
import io.cairn.internal.UniqueLanes;
import io.cairn.kernel.access.AuthFacade;
import io.cairn.kernel.admission.HeapShares;
import io.cairn.kernel.admission.WriteAdmission;
import io.cairn.kernel.availability.AvailabilityMonitor;
import io.cairn.kernel.cluster.ClusterFacade;
import io.cairn.kernel.cluster.Departure;
import io.cairn.kernel.cluster.FeatureGate;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.cluster.MemberLifecycle;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.MembershipLog;
import io.cairn.kernel.cluster.NetworkHealth;
import io.cairn.kernel.cluster.PeerHealth;
import io.cairn.kernel.cluster.RevisionRaise;
import io.cairn.kernel.cluster.RivalReport;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.inspection.IndexScans;
import io.cairn.kernel.inspection.PeerInspection;
import io.cairn.kernel.inspection.QuotaAdvice;
import io.cairn.kernel.kv.KvFacade;
import io.cairn.kernel.lease.LeaseFacade;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.maintenance.AutoCompaction;
import io.cairn.kernel.maintenance.CorruptionAlarm;
import io.cairn.kernel.maintenance.DamagedStorage;
import io.cairn.kernel.maintenance.MaintenanceFacade;
import io.cairn.kernel.maintenance.WindowComparison;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.repair.Scrub;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.ConsensusProposer;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.request.ReadBarrier;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.TimeoutClassifier;
import io.cairn.kernel.request.TokenBarrier;
import io.cairn.kernel.snapshot.EngineSnapshots;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.watch.WatchFacade;
import io.cairn.kernel.watch.WatchOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tracing.RequestTracer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Assembles and runs the components of one member's store.
 *
 * <p>{@link #open} recovers the state of the engine; {@link #start} starts consensus from that
 * state. Then the services accept requests. {@link #stop} stops the services and makes all applied
 * entries durable. {@link #close} releases the memory and the engine. Call {@code close} only after
 * the environment's lanes have stopped, because reads may be running on those lanes.
 */
@ThreadSafe
public final class Kernel implements StoreService, MetricSource, AutoCloseable {
  /**
   * The runtime environment of a kernel.
   *
   * @param leaseTime the clock by which leases expire; tests advance it manually
   * @param spareMemory what the cache may borrow
   */
  public record Environment(
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog log,
      Probe probe,
      RequestTracer tracer,
      KernelOptions.Warnings warnings,
      TimeSource leaseTime,
      SpareMemory spareMemory) {
    /** An environment serves one kernel, which creates each of its lanes once. */
    public Environment {
      scheduler = new UniqueLanes(scheduler);
    }
  }

  /**
   * The components from which a kernel is assembled.
   *
   * @param engine the storage engine, opened with the tables of {@link
   *     io.cairn.kernel.state.Tables#ALL}; the kernel takes ownership of it
   * @param engines opens the next engine when a snapshot arrives from another member
   * @param consensus the consensus engine, not started yet
   * @param network connects to the other members; it must not have delivered a request yet
   * @param access access control, not loaded yet
   * @param authenticator identifies callers while authentication is enabled
   */
  public record Parts(
      StorageEngine engine,
      EngineHome engines,
      Consensus consensus,
      PeerNetwork network,
      AccessControl access,
      Authenticator authenticator) {}

  /**
   * What the kernel does on behalf of the member around it.
   *
   * @param incarnation identifies the member's data directory
   * @param joinMode how the member takes part in automatic membership changes
   * @param learnerServesReads whether a learner serves linearizable reads, watches and logins
   * @param scrubNanos the period in which the whole engine is verified; 0 for never
   * @param rebuild present if the member rebuilds a damaged engine after it has stopped
   * @param clients present if leases and users share the heap with clients
   * @param labels what the member announces in addition to its features
   */
  public record Policy(
      long incarnation,
      JoinMode joinMode,
      boolean learnerServesReads,
      long scrubNanos,
      Optional<DamagedStorage.Rebuild> rebuild,
      Optional<ClientMemory> clients,
      List<String> labels) {
    public static final Policy NONE =
        new Policy(0, JoinMode.MANUAL, false, 0, Optional.empty(), Optional.empty(), List.of());
  }

  private final Replica replica;
  private final WriteAdmission admission;
  private final KvFacade kv;
  private final PeerInspection peerInspection;
  private final LeaseFacade lease;
  private final WatchFacade watch;
  private final AuthFacade auth;
  private final ClusterFacade cluster;
  private final MaintenanceFacade maintenance;
  private final RevisionRaise raise;
  private final MemberLifecycle memberLifecycle;
  private final WindowComparison comparison;
  private final CorruptionAlarm corruptionAlarm;
  private final MetricSource metrics;
  private final ServiceContext context;
  private final Rng rng;
  private final AvailabilityMonitor availability;
  private final Optional<Scrub> scrub;
  private final Lifecycle lifecycle;

  /** The last index that was applied when this member began to serve. Any thread reads it. */
  private volatile long startIndex;

  /**
   * Recovers the state of the engine, which may take as long as reading the whole engine.
   *
   * @throws io.cairn.spi.storage.StorageException if the engine fails or holds damaged records; the
   *     engine then belongs to the caller again
   * @throws IllegalStateException if the engine has a layout that this version does not read
   */
  @ActsAs("any")
  public static Kernel open(
      KernelOptions options, Policy policy, Parts parts, Environment environment) {
    Replica replica = Replica.open(options, policy, parts, environment);
    try {
      return new Kernel(options, policy, parts, environment, replica);
    } catch (RuntimeException e) {
      replica.discard();
      throw e;
    }
  }

  private Kernel(
      KernelOptions options, Policy policy, Parts parts, Environment environment, Replica replica) {
    this.replica = replica;
    Consensus consensus = parts.consensus();
    Scheduler scheduler = environment.scheduler();
    Lane background = replica.background;
    StatePublisher statePublisher = replica.statePublisher;
    MemberStatus memberStatus = replica.memberStatus;
    RequestMetrics requests = new RequestMetrics(environment.time());
    Proposer proposer =
        new ConsensusProposer(
            options,
            consensus,
            statePublisher,
            memberStatus,
            new TimeoutClassifier(
                memberStatus,
                consensus,
                parts.network(),
                environment.time(),
                options.requestTimeoutMillis()),
            environment.time(),
            requests,
            replica.traces);
    ReadBarrier barrier = new ReadBarrier(consensus, statePublisher, memberStatus);
    PeerHealth health = new NetworkHealth(parts.network(), consensus);
    PeerCalls calls = new PeerCalls(parts.network());
    this.peerInspection = new PeerInspection(calls);
    replica.members.listen(new MembershipLog(environment.log(), options.memberId()));
    FeatureGate features = new FeatureGate(replica.members, proposer);
    Callers callers =
        new Callers(
            parts.access(),
            parts.authenticator() instanceof LoginAuthenticator logins
                ? new TokenBarrier(
                    logins, parts.access(), statePublisher, barrier, () -> startIndex)
                : parts.authenticator(),
            () -> features.require(FeatureLevel.CREDENTIAL_ROLES));
    IndexScans scans = new IndexScans(statePublisher, scheduler);
    this.rng = environment.rng();
    this.context =
        new ServiceContext(
            options,
            memberStatus,
            statePublisher,
            consensus,
            proposer,
            barrier,
            callers,
            scheduler,
            background,
            replica.tasks,
            environment.time(),
            environment.log());
    this.availability =
        new AvailabilityMonitor(context, calls, replica.machine::work, replica.flush::loggedIndex);
    this.admission =
        new WriteAdmission(
            context,
            calls,
            replica.space,
            replica.alarms,
            () -> QuotaAdvice.log(scans, environment.log()));
    this.kv =
        new KvFacade(
            context,
            admission,
            replica.records,
            replica.readLanes,
            replica.pins,
            replica.compactor,
            scans,
            requests);
    this.lease =
        new LeaseFacade(
            context,
            environment.leaseTime(),
            replica.leases,
            replica.readLanes,
            admission,
            calls,
            environment.probe());
    this.watch =
        new WatchFacade(
            WatchOptions.of(options),
            statePublisher,
            replica.records,
            replica.flush,
            replica.pins,
            memberStatus,
            callers,
            scheduler,
            // This generator only adds jitter to timers, so it need not be unpredictable.
            environment.rng().split("watch"));
    this.auth = new AuthFacade(context, features, parts.access(), parts.authenticator());
    this.cluster =
        new ClusterFacade(context, replica.members, health, calls, admission::checkLearner);
    this.maintenance =
        new MaintenanceFacade(
            context,
            new MaintenanceFacade.Parts(
                replica.pins,
                replica.flush,
                replica.alarms,
                replica.members,
                health,
                replica.space,
                admission,
                replica.compactor::whenIdle,
                scheduler.lane("reclaim"),
                requests));
    this.raise = new RevisionRaise(context, replica.members, rng.split("raise").next());
    this.memberLifecycle =
        new MemberLifecycle(
            context,
            replica.members,
            raise,
            parts.network(),
            policy.incarnation(),
            policy.joinMode(),
            policy.labels(),
            cluster,
            () -> replica.whenDamaged.soundness() instanceof PeerResponse.Sound);
    this.comparison =
        new WindowComparison(context, maintenance, replica.members, calls, replica.whenDamaged);
    this.corruptionAlarm = new CorruptionAlarm(context, replica.alarms);
    calls.serve(this::serve);
    AutoCompaction autoCompaction =
        new AutoCompaction(
            options.retention(),
            statePublisher,
            memberStatus,
            proposer,
            replica.tasks,
            environment.time(),
            environment.log());
    this.metrics =
        new KernelMetrics(options, replica, consensus, requests, lease, watch, cluster, callers);
    this.scrub =
        policy.scrubNanos() > 0
            ? Optional.of(new Scrub(context, replica.flush, policy.scrubNanos()))
            : Optional.empty();
    policy.clients().ifPresent(clients -> shareHeap(clients, parts.access()));
    this.lifecycle = listParts(consensus, autoCompaction);
  }

  /** Lists the parts in the order in which they start. They stop in the reverse order. */
  private Lifecycle listParts(Consensus consensus, AutoCompaction autoCompaction) {
    Lifecycle parts = new Lifecycle();
    parts.add(replica::start, replica::stop);
    // Long reads need the background lane to close their views, and it stops before close().
    parts.onStop(() -> {
      var _ = maintenance.stop();
    });
    // Leases and watches must see every entry that consensus applies.
    parts.onStop(lease::close);
    parts.onStop(watch::close);
    parts.onStart(memberLifecycle::prepare);
    parts.onStart(raise::prepare);
    parts.add(() -> consensus.start(replica.machine), consensus::stop);
    parts.onStart(replica.transfers::start);
    parts.onStart(lease::start);
    parts.onStop(cluster::stop);
    parts.onStart(comparison::start);
    parts.onStart(autoCompaction::start);
    scrub.ifPresent(each -> parts.onStart(() -> each.start(rng.split("scrub"))));
    parts.onStop(replica.tasks::stop);
    parts.add(availability::start, availability::stop);
    return parts;
  }

  /**
   * Starts consensus, which recovers its log; entries may be applied before the call returns.
   *
   * @return a stage that completes on a lane when the cluster has applied this member's attributes.
   *     The member can then serve clients
   */
  public CompletionStage<Void> start() {
    return start(List.of());
  }

  /** A member that has not received the member list yet learns at {@code contacts} of a removal. */
  @ActsAs("any")
  public CompletionStage<Void> start(List<String> contacts) {
    lifecycle.start();
    return memberLifecycle.start(contacts).thenRun(this::started);
  }

  /**
   * A variant of {@link #start} for a {@link io.cairn.spi.consensus.SharedLogConsensus}. The member
   * first adds itself to the cluster with these peer URLs.
   */
  @ActsAs("any")
  public CompletionStage<Void> startAndRegister(List<String> peerUrls) {
    lifecycle.start();
    return memberLifecycle.register(peerUrls).thenRun(this::started);
  }

  private void started() {
    startIndex = published().state().appliedIndex();
    admission.warnIfOverQuota();
  }

  /**
   * Transfers leadership before this member stops. The returned stage completes when another member
   * leads, or at once if this member is not the leader. The stage may complete on a lane. It fails
   * if no member takes over in time.
   */
  public CompletionStage<Void> handOver() {
    return maintenance.handOver();
  }

  /**
   * Compares the data of this member with the data of all other members that respond.
   *
   * @return the ids of the members with different data; completed on a lane
   */
  public CompletionStage<List<Long>> findDifferingMembers() {
    return comparison.findDifferingMembers();
  }

  private void shareHeap(ClientMemory clients, AccessControl access) {
    HeapShares shares = new HeapShares(clients);
    Runnable update = () -> shares.stateChanged(replica.leases.count(), access.heapBytes());
    update.run();
    replica.statePublisher.listen((_, _) -> update.run());
  }

  /**
   * Returns a stage that completes, on a lane, when this member has been removed from the cluster
   * and must stop.
   */
  public CompletionStage<Departure> departed() {
    return memberLifecycle.departed();
  }

  /** Reports the clusters that have split from this one. */
  public RivalReport rivals() {
    return memberLifecycle.rivals();
  }

  /** Returns the components from which an archiver reads this member's state. */
  public ArchiveSources archiveSources() {
    return new ArchiveSources(
        context,
        replica.journal,
        replica.flush,
        replica.pins,
        replica.transfers,
        raise,
        rng.split("archive"));
  }

  /** The {@code CORRUPT} alarm of this member. */
  public CorruptionAlarm corruptionAlarm() {
    return corruptionAlarm;
  }

  private CompletionStage<PeerResponse> serve(PeerRequest request) {
    return switch (request) {
      case PeerRequest.KeepAlive keepAlive -> lease.serve(keepAlive);
      case PeerRequest.TimeToLive question -> lease.serve(question);
      case PeerRequest.Promote promotion -> cluster.serve(promotion);
      case PeerRequest.Inspect question -> peerInspection.serve(question);

      case PeerRequest.ContentHash question -> comparison.serve(question);
      case PeerRequest.WindowHash window -> comparison.serve(window);
      case PeerRequest.Compared progress -> comparison.serve(progress);
      case PeerRequest.Soundness _ ->
          CompletableFuture.completedFuture(replica.whenDamaged.soundness());
      case PeerRequest.Serving _ -> CompletableFuture.completedFuture(availability.report());
      case PeerRequest.Contradicted(long revision) -> {
        replica.whenDamaged.contradicted(revision);
        yield CompletableFuture.completedFuture(new PeerResponse.NotNow());
      }
      case PeerRequest.MemoryLimits _ -> CompletableFuture.completedFuture(admission.ownLimits());
      case PeerRequest.Fits _ -> admission.reportFit();
      case PeerRequest.Trace note -> replica.traces.serve(note);
    };
  }

  /** Stops consensus, and makes all applied entries durable in the engine. */
  public void stop() {
    lifecycle.stop();
  }

  /** Releases all resources. All reads must have finished. */
  @Override
  @ActsAs("any")
  public void close() {
    replica.close();
  }

  @Override
  public void collect(MetricSink sink) {
    metrics.collect(sink);
    admission.collect(sink);
    rivals().collect(sink);
    comparison.collect(sink);
    replica.throttling.collect(sink);
    scrub.ifPresent(running -> running.collect(sink));
  }

  @Override
  public KvFacade kv() {
    return kv;
  }

  @Override
  public WatchFacade watch() {
    return watch;
  }

  @Override
  public LeaseFacade lease() {
    return lease;
  }

  @Override
  public ClusterService cluster() {
    return cluster;
  }

  @Override
  public MaintenanceService maintenance() {
    return maintenance;
  }

  @Override
  public AuthFacade auth() {
    return auth;
  }

  @Override
  public boolean isServing() {
    return replica.memberStatus.availability().isServing();
  }

  /**
   * From now on, the member sends its clients to other members while it cannot serve.
   *
   * @return a check that says why it does so
   */
  public HealthCheck enableRedirects() {
    return availability.enableRedirects();
  }

  /** Reaches the servers of the other members. */
  public PeerInspection peerInspection() {
    return peerInspection;
  }

  /** Identifies the callers of requests. */
  public Callers callers() {
    return context.callers();
  }

  /** The published state, for gauges and tests. */
  public StatePublisher published() {
    return replica.statePublisher;
  }

  /** The status of this member in its cluster. */
  public MemberStatus memberStatus() {
    return replica.memberStatus;
  }

  /** Returns the lease registry, which reflects the entries that this member has applied. */
  public LeaseRegistry leases() {
    return replica.leases;
  }

  /** Returns the member registry, which reflects the entries that this member has applied. */
  public MemberRegistry members() {
    return replica.members;
  }

  /** Snapshot transfers to and from other members. */
  public EngineSnapshots transfers() {
    return replica.transfers;
  }

  /** The flusher, which tracks how much of the published state is in the engine. */
  public EngineFlusher flusher() {
    return replica.flush;
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    return CompletableFuture.failedStage(new StoreException(new Reason.NotBuiltIn("inspection")));
  }
}
