// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.discovery.PeerUrlMatch;
import io.cairn.distribution.metrics.ServerMetrics;
import io.cairn.distribution.plugins.Choice;
import io.cairn.distribution.process.MemoryPlan;
import io.cairn.environment.FileFailure;
import io.cairn.environment.ProcessLimits;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.IdAssignedException;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.ApiVersion;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Manages the life cycle of one member.
 *
 * <p>At startup, the server first binds all addresses, so that probes and metrics respond. It then
 * starts the parts in this order: directory, engine, recovery, consensus, other members, clients.
 * The started parts are stopped in reverse order, both at shutdown and when a later step of the
 * start fails. A leader transfers leadership before it disconnects its clients.
 */
public final class Server {
  /**
   * The number of threads that the process must be able to create. It covers lanes, event loops and
   * native engines, including threads that are created after startup.
   */
  private static final int THREADS = 32;

  private final ServerConfig config;
  private final EventLog log;
  private final DataDirectory home;
  private final ThreadLanes lanes;
  private final StorageFailureExit exit;
  private final MemberParts parts;
  private final ServerMetrics metrics;
  private final KernelFactory opening;
  private final AutoRepair repair;
  private final ClientService clients;
  private final RequestTracer tracer;
  private final StartedParts started;
  private final AutoRejoin rejoin;
  private final CompletableFuture<Void> departed = new CompletableFuture<>();

  /**
   * Completes if peers prove during startup that this member has lost its log. The future is
   * cancelled after startup.
   */
  private final CompletableFuture<ConsensusException> loss = new CompletableFuture<>();

  private @Nullable Kernel opened;

  // Written during startup, and read by the thread that handles signals.
  private volatile TlsProvider tls = TlsProvider.NONE;

  @Inject
  Server(
      ServerConfig config,
      EventLog log,
      DataDirectory home,
      ThreadLanes lanes,
      StorageFailureExit exit,
      MemberParts parts,
      ServerMetrics metrics,
      KernelFactory opening,
      AutoRepair repair,
      ClientService clients,
      RequestTracer tracer,
      StartedParts started,
      AutoRejoin rejoin) {
    this.rejoin = rejoin;
    this.config = config;
    this.log = log;
    this.home = home;
    this.lanes = lanes;
    this.exit = exit;
    this.parts = parts;
    this.metrics = metrics;
    this.opening = opening;
    this.repair = repair;
    this.clients = clients;
    this.started = started;
    this.tracer = tracer;
  }

  /** Builds a server, without starting it, from the plugins of {@code config}. */
  public static Server of(ServerConfig config, EventLog log) {
    return DaggerServerComponent.factory().create(config, log, config.values().plugins()).server();
  }

  /**
   * Starts the server and returns when it serves clients, which requires a quorum. Returns early if
   * {@code stopRequested} completes first.
   *
   * @return the addresses bound for clients; empty if the server was stopped early
   * @throws StartException if the start fails; the log has the reason, and nothing is left running
   */
  public List<InetSocketAddress> start(CompletableFuture<?> stopRequested) throws StartException {
    return start(stopRequested, () -> {});
  }

  /**
   * Starts the server, and runs {@code recovered} once the state is loaded, before any peer or
   * client is served.
   */
  List<InetSocketAddress> start(CompletableFuture<?> stopRequested, Runnable recovered)
      throws StartException {
    StartException failure;
    try {
      return startSteps(stopRequested, recovered);
    } catch (StartException e) {
      failure = e;
    } catch (StorageException | ConsensusException | IllegalStateException e) {
      failure = new StartException(e.getMessage(), e);
    } catch (IOException e) {
      failure = new StartException(FileFailure.describe(e), e);
    } catch (RuntimeException | Error e) {
      var _ = started.stop();
      throw e;
    }
    // Log the failure before stopping the started parts, because an error during the stop could
    // terminate the process.
    if (repair.isFetched() || failure.getCause() instanceof IdAssignedException) {
      log.info(failure.getMessage());
    } else if (repair.repairsAtNextStart(failure)) {
      log.error(
          "the storage engine is damaged; restarting to rebuild it",
          field("error", failure.getMessage()));
    } else if (startsAgainAfter(failure)) {
      log.warn(
          "this member has lost its log; restarting to rejoin its cluster",
          field("error", failure.finding()));
    } else {
      failure.hints().forEach(log::warn);
      log.log(EventLog.Level.FATAL, "failed to start", field("error", failure.getMessage()));
    }
    var _ = started.stop();
    throw failure;
  }

  /**
   * Whether to retry a failed startup with a new {@code Server} instance. Returns true if the retry
   * can repair the cause of the failure.
   */
  boolean startsAgainAfter(StartException failure) {
    return repair.isFetched()
        || failure.getCause() instanceof IdAssignedException
        || repair.repairsAtNextStart(failure)
        || (failure.isLogLost()
            && rejoin.isEnabled()
            && !(parts.chosen(Choice.CONSENSUS).plugin() instanceof SharedLogPlugin));
  }

  /**
   * Passes on the failure of the previous startup attempt, which used another {@code Server}
   * instance. Call this method before starting this server.
   */
  void continueAfter(StartException failure) {
    if (failure.isLogLost()) {
      rejoin.replaceMember(failure);
    }
  }

  /** Lets the process restart itself for a repair, until {@code stopRequested} completes. */
  void allowRestart(CompletableFuture<?> stopRequested) {
    exit.restartWhile(() -> !stopRequested.isDone());
  }

  /**
   * Returns the store. It is available after a successful {@link #start}.
   *
   * @throws IllegalStateException if the store is not available yet
   */
  public StoreService store() {
    Kernel kernel = opened;
    if (kernel == null) {
      throw new IllegalStateException("the server has not been started");
    }
    return kernel;
  }

  /** The server's metrics, for additional exporters. */
  public ServerMetrics metrics() {
    return metrics;
  }

  /** Reloads changed certificates, keys and CAs. New connections use them. */
  public void refreshCertificates() {
    tls.refresh();
  }

  /** Completes when this member has been removed from its cluster and has to stop. */
  public CompletableFuture<Void> departed() {
    return departed;
  }

  private List<InetSocketAddress> startSteps(CompletableFuture<?> stopRequested, Runnable recovered)
      throws StartException, IOException {
    FileDescriptorBudget descriptors = FileDescriptorBudget.ofThisProcess();
    descriptors.requireEnough();
    ProcessLimits.requireThreads(THREADS);
    parts.logDropIns();
    String backendName = parts.chosen(Choice.BACKEND).name();
    ConsensusPlugin consensus = (ConsensusPlugin) parts.chosen(Choice.CONSENSUS).plugin();
    started.add("data directory", home::close);
    if (tracer instanceof AutoCloseable open) {
      started.add("traces", open::close);
    }
    started.add("lanes and engine", this::closeLanesAndKernel);
    StorageBackend backend = parts.backend();
    tls = parts.tls();
    var _ = parts.access(); // A plugin that cannot start must fail before the directory is created.
    Optional<Archiving> archiving = Archiving.prepare(config, parts, started);
    MemberNetwork network = parts.network();
    started.add("peer network", network::stop);
    List<ListenAddress> peerAddresses = config.listen().peerAddresses();
    log.info(
        "configuring peer listeners",
        field(
            "listen-peer-urls",
            peerAddresses.stream().map(address -> url(address, address.address())).toList()));
    try {
      network.bindSecured(peerAddresses);
    } catch (IOException e) {
      throw StartException.cannotListen("--listen-peer-urls", e);
    }
    clients.checkFiles(tls);
    clients.listen(descriptors.clients(), started);
    long heapBytes = Runtime.getRuntime().maxMemory();
    MemoryPlan plan =
        backend.descriptor().offers(StorageBackend.DURABLE)
            ? MemoryPlan.of(heapBytes, config.memoryBytes())
            : MemoryPlan.withDataOnHeap(heapBytes, config.memoryBytes());
    try {
      home.open(
          new InitialClusterResolver(
              config.name(), config.cluster().origin(), network, tls, stopRequested, log),
          backendName,
          backend.descriptor().offers(StorageBackend.DURABLE),
          consensus,
          parts,
          directory -> opening.opener(backend, plan, descriptors).open(directory));
    } catch (StartException e) {
      if (stopRequested.isDone()) {
        return List.of(); // A stop was requested while waiting for peers.
      }
      throw e;
    }
    MemberIdentity self = home.identity();
    log.info(
        "starting etcd server",
        field("local-member-id", MemberIds.text(self.memberId())),
        field("cluster-id", MemberIds.text(self.clusterId())),
        field("local-server-version", ApiVersion.SERVER),
        field("name", config.name()),
        field("data-dir", config.dataDir().toString()),
        field("backend", self.backend()),
        field("boot", self.boot()));
    if (MemoryPlan.isHeapSmallFor(heapBytes, config.memoryBytes())) {
      log.warn(
          "the Java heap is less than half of --memory-budget; the launcher reads the "
              + "budget from the flag or ETCD_MEMORY_BUDGET, not from the configuration file",
          field("heap-bytes", heapBytes),
          field("memory-budget-bytes", config.memoryBytes()));
    }
    EngineDirectories engines = opening.engines(backend, plan, descriptors);
    if (repair.isDue(engines, parts.consensus(), consensus.stoppedMember())) {
      fetchEngine(engines, network, stopRequested);
      return List.of();
    }
    Kernel kernel = opening.open(engines, plan);
    opened = kernel;
    exit.handOverWith(() -> handOver(kernel));
    StoreFutures.relay(kernel.departed(), departed);
    started.add("consensus and state machine", kernel::stop);
    archiving.ifPresent(archive -> archive.attach(kernel, started));
    repair.attach(kernel, parts.all(PluginRegistry.class).getFirst());
    CompletableFuture<Void> announced =
        (consensus instanceof SharedLogPlugin ? register(kernel) : resume(kernel))
            .toCompletableFuture();
    home.recordFirstStart();
    recovered.run();
    if (config.cluster().forceNew() && !(consensus instanceof SharedLogPlugin)) {
      // The directory may be a copy from a cluster that still runs. Apply the removal of the other
      // members first, so that they are never contacted.
      var _ = awaitAnnounced(announced, stopRequested);
    }
    network.start(self.clusterId(), self.memberId(), self.incarnation(), self.boot());
    for (Extension extension : parts.all(Extension.class)) {
      extension.start(kernel);
      started.add("extension", extension::stop);
    }
    parts.logRunning();
    log.info("now serving peer traffic");
    boolean isAnnounced = awaitAnnounced(announced, CompletableFuture.anyOf(stopRequested, loss));
    requireLogKept(network);
    if (!isAnnounced) {
      return List.of();
    }
    rejoin.started(self.memberId());
    if (config.cluster().comparesAtStart() && self.boot() > 1) {
      requireEqualData(kernel, self);
    }
    repair.finish(kernel);
    List<InetSocketAddress> bound = clients.serve(kernel, started);
    started.add("leadership", () -> handOver(kernel));
    return bound;
  }

  /**
   * Replaces the engine with a fetched snapshot, and then throws so that the member restarts.
   * Returns normally if a stop is requested first, or if an operator has removed the member.
   */
  private void fetchEngine(
      EngineDirectories engines, MemberNetwork network, CompletableFuture<?> stopRequested)
      throws StartException {
    MemberIdentity self = home.identity();
    // Stop waiting if this member has been removed, because no leader would send it a snapshot.
    CompletableFuture<Void> removed =
        rejoin.watchRemoval(
            self, home.findBootstrap().map(Bootstrap::contacts).orElse(List.of()), network);
    var _ = removed.thenAccept(departed::complete);
    try {
      CompletableFuture<?> ended = CompletableFuture.anyOf(stopRequested, departed);
      if (repair.fetch(opening.rebuildParts(engines), network, self, started, ended)) {
        throw new StartException("the storage engine has been replaced; restarting to use it");
      }
    } finally {
      removed.cancel(false);
    }
    requireLogKept(network);
  }

  /**
   * Starts a member of an operator-managed cluster. The initial membership of such a cluster comes
   * from the configuration.
   */
  private CompletionStage<Void> resume(Kernel kernel) {
    IgnoredFlagsWarning.warn(
        config.name(),
        config.cluster().origin(),
        home.identity().memberId(),
        kernel.members().membership().members(),
        new PeerUrlMatch(PeerUrlMatch.Resolver.SYSTEM),
        log);
    home.findBootstrap()
        .ifPresent(
            origin -> rejoin.warnAboutOptions(origin, kernel.members().membership().members()));
    kernel.enableJoins(rejoin.mode());
    if (rejoin.isEnabled()) {
      parts.consensus().whenLogIsLost(this::takeOverLoss);
    }
    return kernel.start();
  }

  /**
   * Handles the discovery that this member has lost its log. If the server is still starting, the
   * start fails. Otherwise the process restarts, if that is allowed. The data directory records
   * that the peers have refused this member.
   */
  private boolean takeOverLoss(ConsensusException found) {
    if (loss.complete(found)) {
      return true;
    }
    exit.restartIfAllowed(
        "other members refuse this data directory; restarting the process to rejoin");
    return false;
  }

  /** Fails if other members have proved during startup that this data directory is outdated. */
  private void requireLogKept(MemberNetwork network) throws StartException {
    if (!loss.cancel(false)) {
      throw loss.join();
    }
    long self = home.identity().memberId();
    if (departed.isDone()
        && home.findBootstrap()
            .filter(origin -> rejoin.replacesRemoved(self, origin, network))
            .isPresent()) {
      throw StartException.logLost(
          "the data directory is an older copy and belongs to a member that has been replaced");
    }
  }

  /** Starts a member that adds itself to a cluster with a shared log. */
  private CompletionStage<Void> register(Kernel kernel) {
    started.add(
        "membership",
        () -> {
          if (departed.isDone()) {
            home.recordRemoval();
          }
        });
    return kernel.startAndRegister(config.cluster().origin().advertisedPeerUrls());
  }

  /**
   * Checks that this member's data matches the rest of its cluster. A member must not serve data
   * that differs.
   */
  private void requireEqualData(Kernel kernel, MemberIdentity self) throws StartException {
    String id = MemberIds.text(self.memberId());
    log.info("starting initial corruption check", field("local-member-id", id));
    List<Long> differing;
    try {
      differing = kernel.findDifferingMembers().toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new StartException("the member's data could not be read: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("the start was interrupted", e);
    }
    if (!differing.isEmpty()) {
      throw new StartException(
          ("%s found data inconsistency with peers %s; if a majority agrees with those"
                  + " peers, remove this member, add it again and start it with an empty data"
                  + " directory")
              .formatted(id, differing.stream().map(MemberIds::text).toList()));
    }
    log.info("initial corruption checking passed; no corruption", field("local-member-id", id));
  }

  /**
   * Waits until the member's name has been published through the log, which shows that consensus
   * works. This blocks until a quorum is available.
   *
   * @return false if the wait was abandoned
   */
  private boolean awaitAnnounced(CompletableFuture<Void> announced, CompletableFuture<?> stopping)
      throws StartException {
    try {
      var _ = CompletableFuture.anyOf(announced, departed, stopping).get();
      return announced.isDone() && !departed.isDone();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IdAssignedException assigned) {
        home.adopt(assigned.id());
        throw new StartException(assigned.getMessage(), assigned);
      }
      throw new StartException("the member could not publish its attributes: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("the start was interrupted", e);
    }
  }

  private static String url(ListenAddress wanted, InetSocketAddress address) {
    boolean isPlain = wanted.security() == Security.PLAIN;
    return wanted
        .socket()
        .map(file -> (isPlain ? "unix://" : "unixs://") + file)
        .orElseGet(() ->
            (isPlain ? "http://" : "https://") + address.getHostString() + ":" + address.getPort());
  }

  /** Transfers leadership before a stop, so that clients find the next leader at once. */
  private void handOver(Kernel kernel) {
    try {
      kernel
          .handOver()
          .toCompletableFuture()
          .get(DataDirectory.requestTimeoutMillis(config.cluster()), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      log.warn("leadership transfer failed", field("error", e.toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the started parts in reverse order. A failed step is logged, and the rest still run. */
  public void stop() {
    log.info("closing etcd server", field("name", config.name()));
    List<String> took = started.stop();
    log.info("closed etcd server", field("name", config.name()), field("took", took));
  }

  /**
   * Stops the lanes, and then releases the kernel's memory. Reads may run until the lanes have
   * stopped.
   */
  private void closeLanesAndKernel() {
    lanes.close();
    Kernel kernel = opened;
    if (kernel != null) {
      kernel.close();
    }
  }
}
