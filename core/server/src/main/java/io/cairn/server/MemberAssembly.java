// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.environment.SystemMemory;
import io.cairn.environment.TimedStore;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.state.Tables;
import io.cairn.member.AnnouncedPlugins;
import io.cairn.member.ConsensusSource;
import io.cairn.member.FirstState;
import io.cairn.member.MemberComponent;
import io.cairn.member.MemberHost;
import io.cairn.member.MemberRun;
import io.cairn.member.MemberSettings;
import io.cairn.member.StorageSource;
import io.cairn.member.Volume;
import io.cairn.restore.RestoredRows;
import io.cairn.server.config.ArchiveSettings;
import io.cairn.server.config.ClientOptions;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.FeatureGates;
import io.cairn.server.config.FirstStateOptions;
import io.cairn.server.config.HistoryOptions;
import io.cairn.server.config.InitialUsers;
import io.cairn.server.config.MemberOptions;
import io.cairn.server.config.RepairOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.discovery.FounderDiscovery;
import io.cairn.server.metrics.ServerMetrics;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.ComparedSettings;
import io.cairn.server.plugins.Installed;
import io.cairn.server.process.IndexLimit;
import io.cairn.server.process.LogOptions;
import io.cairn.server.process.MachineSpareMemory;
import io.cairn.server.process.MemoryOptions;
import io.cairn.server.process.MemoryPlan;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Member;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives {@link MemberComponent} the server's options, plugins and environment. */
final class MemberAssembly {
  private static final String NATIVES = "natives";
  private static final long SNAPSHOT_BYTES_PER_SECOND_MAX = 1L << 30;

  /** This allows an object of the usual size to be uploaded at 200 KiB/s. */
  private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(60);

  private final ServerConfig config;
  private final EventLog log;
  private final FileDisk disk;
  private final ServerMetrics metrics;
  private final MemberParts parts;
  private final Repairs repairs;
  private final StorageFailureExit exit;
  private final StartedParts started;

  @Inject
  MemberAssembly(
      ServerConfig config,
      EventLog log,
      FileDisk disk,
      ServerMetrics metrics,
      MemberParts parts,
      Repairs repairs,
      StorageFailureExit exit,
      StartedParts started) {
    this.config = config;
    this.log = log;
    this.disk = disk;
    this.metrics = metrics;
    this.parts = parts;
    this.repairs = repairs;
    this.exit = exit;
    this.started = started;
  }

  /**
   * Creates the plugins' parts and the member. A plugin that cannot start therefore fails before
   * the directory is created.
   *
   * @param whenConnected see {@link MemberHost#connected}
   */
  MemberRun assemble(
      Volume volume, CompletableFuture<?> stopRequested, Consumer<Kernel> whenConnected)
      throws IOException {
    ConsensusPlugin consensus = (ConsensusPlugin) parts.chosen(Choice.CONSENSUS).plugin();
    Optional<ConsensusSource.SharedLog> sharedLog =
        consensus instanceof SharedLogPlugin shared
            ? Optional.of(new ConsensusSource.SharedLog(shared, parts, stopRequested))
            : Optional.empty();
    StorageBackend backend = parts.backend();
    Installed outermost = parts.backendStack().outermost();
    boolean isDurable = backend.descriptor().offers(StorageBackend.DURABLE);
    MemoryPlan plan = planMemory(isDurable);
    parts.get(ClientMemory.class).setCapacity(plan.clientBytes());
    TlsProvider tls = parts.tls();
    AccessPlugin.Parts access = parts.access();
    Host host = new Host(plan, openArchive(), whenConnected);
    MemberNetwork network = parts.network();
    started.addOutward("peer network", network::stop);
    return MemberComponent.builder()
        .settings(settings(plan))
        .environment(environment(isDurable))
        .volume(volume)
        .repairs(repairs)
        .network(network)
        .naming(
            new FounderDiscovery(
                config.get(ClusterOptions.ORIGIN),
                config.get(ClusterOptions.DISCOVERY),
                network,
                tls,
                stopRequested,
                log))
        .storage(
            new StorageSource(
                parts.backendStack().name(),
                isDurable,
                directory -> openEngine(outermost, backend, directory, plan)))
        .consensus(new ConsensusSource(parts::consensus, consensus.stoppedMember(), sharedLog))
        .access(access)
        .host(host)
        .build()
        .member();
  }

  private MemoryPlan planMemory(boolean isDurable) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    if (MemoryPlan.isHeapSmallFor(heapBytes, config.memoryBytes())) {
      log.warn(
          "the Java heap is less than half of --memory-budget; remove any smaller -Xmx, and"
              + " any flag or variable that contradicts the configuration file",
          field("heap-bytes", heapBytes),
          field("memory-budget-bytes", config.memoryBytes()));
    }
    return isDurable
        ? MemoryPlan.of(heapBytes, config.memoryBytes())
        : MemoryPlan.withDataOnHeap(heapBytes, config.memoryBytes());
  }

  private MemberSettings settings(MemoryPlan plan) {
    return new MemberSettings(
        config.get(ClusterOptions.ORIGIN),
        new MemberSettings.Log(
            config.get(ClusterOptions.HEARTBEAT_MILLIS),
            config.get(ClusterOptions.ELECTION_MILLIS),
            config.get(ClusterOptions.REQUEST_TIMEOUT_MILLIS),
            config.get(ClusterOptions.PRE_VOTE),
            config.get(ClusterOptions.TICK_ADVANCE),
            plan.waitingBytes(),
            plan.waitingProposals(),
            SNAPSHOT_BYTES_PER_SECOND_MAX),
        new MemberSettings.Start(
            config.get(RepairOptions.FORCE_NEW_CLUSTER),
            config.get(RepairOptions.ACCEPT_DATA_LOSS),
            config.get(FeatureGates.INITIAL_CORRUPT_CHECK),
            config.get(ClusterOptions.LEARNER_SERVES_READS),
            config.get(FirstStateOptions.REQUIRE_EMPTY_ARCHIVE)),
        new MemberSettings.Upkeep(
            config.get(RepairOptions.AUTO_REPAIR),
            config.get(RepairOptions.AUTO_REJOIN),
            config.get(RepairOptions.REDIRECT_CLIENTS),
            config.get(RepairOptions.SCRUB_NANOS)),
        config.values().otherDataDirectories());
  }

  private Kernel.Environment environment(boolean isDurable) {
    // A backend that is not durable needs the heap for its data.
    long heapBytes = isDurable ? MemoryPlan.heapBytes(Runtime.getRuntime().maxMemory(), 0) : 0;
    // A configured budget limits the whole process, so the kernel may borrow nothing beyond it.
    SpareMemory spare =
        config.memoryBytes() == 0 ? new MachineSpareMemory(heapBytes) : SpareMemory.NONE;
    return new Kernel.Environment(
        parts.scheduler(),
        parts.time(),
        parts.get(Rng.class),
        log,
        Probe.NONE,
        parts.get(RequestTracer.class),
        config.get(LogOptions.WARNINGS),
        parts.time(),
        spare);
  }

  /**
   * The object store is closed before the lanes stop, so that no lane stays blocked in a call to
   * it.
   */
  private Optional<ArchiveOptions> openArchive() throws IOException {
    ArchiveSettings settings = ArchiveSettings.of(parts.settings()).orElse(null);
    if (settings == null) {
      return Optional.empty();
    }
    ArchiveKeys keys = settings.readKeys();
    ObjectStore store = new TimedStore(parts.archive(settings), ARCHIVE_TIMEOUT);
    started.add("object store", store::close);
    log.info(
        "this member writes the archive while it is the leader",
        field("url", settings.url().toString()),
        field("key-id", keys.toString()));
    return Optional.of(
        ArchiveOptions.forHeap(
            MemoryPlan.steadyHeapBytes(parts.heapBytes(), config.memoryBytes()),
            store,
            keys,
            settings.policy()));
  }

  private StorageEngine openEngine(
      Installed plugin, StorageBackend backend, String directory, MemoryPlan plan) {
    try {
      disk.createDirectories(NATIVES);
    } catch (IOException e) {
      throw new StorageException.Failed(FileFailure.describe(e), e);
    }
    StorageEngine engine =
        backend.open(
            new StorageOptions(
                disk.resolve(directory),
                Tables.ALL,
                plan.engineBytes(),
                disk.resolve(NATIVES),
                FileDescriptorBudget.ofThisProcess().engineFiles()));
    if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
      loadRestoredRows(engine, directory, plan);
    }
    return metrics.measured(engine, plugin::publishMetrics);
  }

  private void loadRestoredRows(StorageEngine engine, String directory, MemoryPlan plan) {
    try {
      RestoredRows.load(
          disk,
          directory,
          batch -> {
            // The last batch may exceed the limit, as the last writes to a full store do.
            if (engine.size().inUseBytes() > plan.dataBytesMax()) {
              throw new IllegalStateException(
                  "the restored data exceeds the %d MiB that this backend may keep in memory; raise --memory-budget"
                      .formatted(plan.dataBytesMax() >> 20));
            }
            engine.commit(batch);
          });
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  private KernelOptions kernelOptions(MemberIdentity self, List<Member> joined, MemoryPlan plan) {
    KernelOptions defaults = KernelOptions.defaults(self.clusterId(), self.memberId());
    KernelOptions.Flush flush = defaults.flush();
    return new KernelOptions(
        self.clusterId(),
        self.memberId(),
        config.get(ClientOptions.TRANSPORT).requestBytesMax(),
        config.get(ClientOptions.MAX_TXN_OPS),
        plan.quotaBytes(config.get(MemberOptions.QUOTA)),
        config.get(ClusterOptions.ELECTION_MILLIS),
        config.get(ClusterOptions.REQUEST_TIMEOUT_MILLIS),
        true,
        KernelOptions.Watch.of(
            config.get(ClientOptions.PROGRESS_MILLIS),
            config.get(ClientOptions.TRANSPORT).requestBytesMax()),
        new KernelOptions.Cluster(
            config.name(),
            config.get(ClientOptions.ADVERTISED_URLS),
            config.get(ClusterOptions.STRICT_RECONFIG),
            Math.clamp(
                config.get(ClusterOptions.MAX_LEARNERS), Integer.MIN_VALUE, Integer.MAX_VALUE),
            config.get(FeatureGates.LEASE_CHECKPOINT),
            config.get(FeatureGates.COMPACT_HASH_CHECK),
            joined,
            config.get(HistoryOptions.COMPARISONS),
            config.get(RepairOptions.RAISE_REVISION_BY)),
        config.get(HistoryOptions.COMPACTION),
        plan.kernel().withIndexBytes(indexBytes()),
        new KernelOptions.Flush(
            flush.operations(),
            flush.bytes(),
            flush.millis(),
            plan.unflushedBytes(),
            flush.barrierBytes()));
  }

  private long indexBytes() {
    long system = SystemMemory.read().totalBytes();
    IndexLimit limit =
        config.memoryBytes() == 0
            ? IndexLimit.ofHeap(system, Runtime.getRuntime().maxMemory())
            : new IndexLimit(system, config.memoryBytes());
    limit.warnIfShort(config.get(MemoryOptions.INDEX_LIMIT), log);
    return limit.bytes(config.get(MemoryOptions.INDEX_LIMIT));
  }

  private final class Host implements MemberHost {
    private final MemoryPlan plan;
    private final Optional<ArchiveOptions> archive;
    private final Optional<InitialRestore> firstState;
    private final Consumer<Kernel> whenConnected;
    private final PluginRegistry registry = parts.get(PluginRegistry.class);
    private @Nullable AnnouncedPlugins announced;

    Host(MemoryPlan plan, Optional<ArchiveOptions> archive, Consumer<Kernel> whenConnected) {
      this.plan = plan;
      this.archive = archive;
      this.firstState = InitialRestore.of(config, parts, archive.map(ArchiveOptions::store));
      this.whenConnected = whenConnected;
    }

    @Override
    public KernelOptions kernelOptions(MemberIdentity self, List<Member> joined) {
      return MemberAssembly.this.kernelOptions(self, joined, plan);
    }

    @Override
    public Optional<ArchiveOptions> archive() {
      return archive;
    }

    @Override
    public Optional<FirstState> firstState() {
      return firstState.map(FirstState.class::cast);
    }

    @Override
    public Optional<Supplier<List<AuthRequest>>> initialUsers() {
      return config.get(InitialUsers.REQUESTS);
    }

    @Override
    public boolean closesStoreInUse() {
      return config.get(InitialUsers.CLOSES_STORE_IN_USE);
    }

    @Override
    public boolean needsLogins() {
      return !parts.logins().isEmpty();
    }

    @Override
    public Optional<ClientMemory> clientMemory() {
      return parts.find(ClientMemory.class);
    }

    @Override
    public AnnouncedPlugins plugins() {
      if (announced == null) {
        announced =
            new AnnouncedPlugins(
                parts.requestPlugins().interceptorNames(),
                parts.required(),
                ComparedSettings.versions(parts.plugins(), registry.distribution()),
                ComparedSettings.options(config.values().comparedOptions(), parts.settings()));
      }
      return announced;
    }

    @Override
    public boolean runs(String plugin) {
      return parts.runs(plugin);
    }

    @Override
    public void publish(MetricSource source) {
      metrics.add(source);
    }

    @Override
    public void addCheck(String name, HealthCheck check) {
      registry.addCheck(name, check);
    }

    @Override
    public void connected(Kernel kernel) {
      firstState.ifPresent(InitialRestore::expire);
      whenConnected.accept(kernel);
    }

    @Override
    public void restartToRejoin() {
      exit.restartIfAllowed("this member cannot keep its id; restarting the process to rejoin");
    }
  }
}
