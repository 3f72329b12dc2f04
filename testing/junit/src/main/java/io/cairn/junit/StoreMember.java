// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static io.cairn.junit.LocalMember.name;

import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.member.MemberComponent;
import io.cairn.member.MemberRun;
import io.cairn.member.MemberSettings;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One member of a test's store. It runs the real server's kernel, consensus and transport. The
 * member keeps its files and its port while it is stopped.
 *
 * <p><b>Threads.</b> The methods that start and stop the member take its lock. All other methods
 * may be called by any thread.
 */
final class StoreMember {
  /**
   * The election timeout. It is etcd's default, so that leases have the same minimum TTL as in
   * etcd.
   */
  static final int ELECTION_MILLIS = 1000;

  static final int HEARTBEAT_MILLIS = 100;
  private static final int REQUEST_MILLIS = 7000;
  private static final int REQUEST_BYTES_MAX = 1_572_864;
  private static final int TXN_OPERATIONS_MAX = 128;
  private static final int WAITING_PROPOSALS_MAX = 20_000;
  private static final int FLUSH_MILLIS = 100;
  private static final MemberSettings.Log LOG =
      new MemberSettings.Log(
          HEARTBEAT_MILLIS,
          ELECTION_MILLIS,
          REQUEST_MILLIS,
          true,
          true,
          32 << 20,
          WAITING_PROPOSALS_MAX,
          0);

  /**
   * Raft's size limits. They are small enough for hundreds of stores in one JVM, and large enough
   * for the largest requests.
   */
  private static final RaftSizes SIZES =
      new RaftSizes(
          new WalOptions(RaftConsensus.DIRECTORY, 2 << 20, 1),
          LogCompactor.Kept.of(5000, 1 << 20),
          1 << 20,
          512);

  private static final KernelOptions.Memory MEMORY = new KernelOptions.Memory(512 << 10, 512 << 10);
  private static final KernelOptions.Flush FLUSH =
      new KernelOptions.Flush(10_000, 2 << 20, FLUSH_MILLIS, 32 << 20, 8 << 20);

  /** The environment that the members of a store share. */
  record World(
      TestClock time,
      TimeSource leaseTime,
      AtomicBoolean leasesRestarted,
      ReadWriteLock calls,
      TestClock raftTime,
      LocalNetwork network,
      Journal journal,
      int members,
      WantedPlugins plugins) {}

  /** The components that exist only while the member is running. */
  private record Running(
      MemberLanes lanes,
      LocalNetwork.Endpoint endpoint,
      MemberPlugins parts,
      MemberRun member,
      Consensus consensus,
      Kernel kernel,
      CompletionStage<Void> announced,
      Optional<LoadedPlugins> plugins) {}

  private final World world;
  private final int number;
  private final long id;
  private final MemoryDisk disk = new MemoryDisk();
  private final RestartableEngines engines = new RestartableEngines(disk);
  private final EventLog log;
  private final RecordingStore service;

  // Written under the lock, read by any thread.
  private volatile @Nullable Running running;
  private volatile @Nullable StoreService intercepted;
  private volatile @Nullable Throwable failure;

  // Guarded by this.
  private @Nullable Transport transport;
  private @Nullable InetSocketAddress address;
  private @Nullable Socket reserved;

  StoreMember(World world, int number) {
    this.world = world;
    this.number = number;
    this.id = LocalMember.id(number);
    this.log = new JournalLog(world.journal(), name(number));
    this.service =
        new RecordingStore(
            this::served, world.journal(), world.leasesRestarted(), world.calls().readLock());
  }

  int number() {
    return number;
  }

  long id() {
    return id;
  }

  MemoryDisk disk() {
    return disk;
  }

  /** The failure that stopped the member; null if there was none. */
  @Nullable Throwable failure() {
    return failure;
  }

  boolean isRunning() {
    return running != null;
  }

  /**
   * Returns the member's store service, which stays valid across restarts. Requests are recorded in
   * the journal.
   */
  StoreService service() {
    return service;
  }

  /** Returns the kernel, or throws {@link StoreException} if the member is stopped. */
  Kernel kernel() {
    Running now = running;
    if (now == null) {
      throw new StoreException(new Reason.Stopped());
    }
    return now.kernel();
  }

  /** Like {@link #kernel}, but with the interceptors. */
  StoreService served() {
    StoreService now = intercepted;
    if (now == null) {
      throw new StoreException(new Reason.Stopped());
    }
    return now;
  }

  /** Interrupts the open watches of this member. */
  void cutWatches() {
    service.cutWatches();
  }

  /** The leader and its term, as this member knows them. */
  Leadership leadership() {
    Running now = running;
    return now == null ? Leadership.NONE : now.consensus().status().leadership();
  }

  /**
   * Returns a stage that completes when the member has published its attributes to the store. The
   * member serves requests from then on.
   */
  CompletionStage<Void> announced() {
    Running now = running;
    return now == null ? CompletableFuture.completedStage(null) : now.announced();
  }

  /** Waits until a lane of the member has run the tasks submitted so far. */
  void await(String lane) {
    Running now = running;
    if (now != null) {
      now.lanes().await(lane);
    }
  }

  /** Starts the member with its stored data, at the same client address as before. */
  synchronized void start() {
    if (running != null) {
      return;
    }
    try {
      Running now = open();
      running = now;
      intercepted = now.plugins().map(each -> each.start(now.kernel())).orElse(now.kernel());
      InetSocketAddress former = address;
      if (former != null) {
        serve(former);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Running open() {
    ProcessExit exit = this::fail;
    MemberLanes lanes = new MemberLanes(exit);
    Scheduler scheduler = lanes.by(world.time());
    Rng rng = SplitMixRng.unpredictable();
    LocalNetwork.Endpoint endpoint = world.network().endpoint(scheduler);
    MetricRegistry metrics = new MetricRegistry();
    MemberPlugins parts =
        new MemberPlugins(
            List.of(
                log,
                scheduler,
                world.time(),
                rng.split("plugins"),
                disk,
                exit,
                new ClientMemory(Runtime.getRuntime().maxMemory() / 3, System::nanoTime, log),
                metrics,
                new PluginRegistry()));
    Optional<LoadedPlugins> plugins = world.plugins().load(parts.services());
    Kernel.Environment environment =
        new Kernel.Environment(
            scheduler,
            world.time(),
            rng.split("kernel"),
            log,
            Probe.NONE,
            RequestTracer.OFF,
            KernelOptions.Warnings.NONE,
            world.leaseTime(),
            SpareMemory.NONE);
    RaftPlugin plugin = new RaftPlugin(SIZES);
    List<Object> raftServices =
        List.of(lanes.by(world.raftTime()), world.raftTime(), rng.split("raft"), endpoint);
    Function<ConsensusOptions, Consensus> raft =
        options -> plugin.create(parts.context(plugin, Map.of(), raftServices), options);
    MemberComponent component =
        LocalMember.builder(environment, disk, engines, raft, parts)
            .settings(LocalMember.settings(number, world.members(), LOG))
            .network(endpoint)
            .host((self, _) -> kernelOptions(self))
            .build();
    CompletableFuture<Void> announced = LocalMember.start(component.member(), scheduler);
    if (announced.isCompletedExceptionally()) {
      throw new IllegalStateException(name(number) + " cannot start", announced.exceptionNow());
    }
    metrics.add(component.kernel());
    metrics.add(component.consensus());
    return new Running(
        lanes,
        endpoint,
        parts,
        component.member(),
        component.consensus(),
        component.kernel(),
        announced,
        plugins);
  }

  private Error fail(String what, Throwable cause) {
    if (failure == null) {
      failure = new IllegalStateException(name(number) + " failed: " + what, cause);
      world.journal().note(name(number) + " failed: " + what + ": " + cause);
    }
    throw new MemberFailed();
  }

  /** Thrown to abort the current task when its member fails. */
  private static final class MemberFailed extends Error {
    private static final long serialVersionUID = 1L;

    private MemberFailed() {
      super("the member has failed", null, false, false);
    }
  }

  /**
   * Stops the member as if its process had exited. Connections break immediately, and stored data
   * is kept.
   */
  synchronized void stop() {
    Running now = running;
    if (now == null) {
      return;
    }
    running = null;
    intercepted = null;
    now.endpoint().stop();
    stopServing();
    disk.skipDelays(true);
    try {
      now.plugins().ifPresent(LoadedPlugins::stop);
      if (failure == null) {
        now.member().stop();
      }
      now.lanes().close();
      // A short read runs on its caller's thread, and must finish before the kernel is closed.
      world.calls().writeLock().lock();
      try {
        now.member().close();
      } finally {
        world.calls().writeLock().unlock();
      }
    } finally {
      disk.skipDelays(false);
    }
  }

  /** Stops the member permanently and releases its port. */
  synchronized void close() {
    try {
      stop();
    } finally {
      releasePort();
    }
  }

  /** The member's client address. The first call opens the port. */
  synchronized InetSocketAddress address() {
    InetSocketAddress known = address;
    if (known == null) {
      try {
        known = serve(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return known;
  }

  private InetSocketAddress serve(InetSocketAddress wanted) throws IOException {
    Running now = running;
    if (now == null) {
      throw new IllegalStateException(name(number) + " is stopped; heal() starts it again");
    }
    Transport started =
        now.parts().transport(now.plugins().map(LoadedPlugins::routes).orElse(List.of()));
    releasePort();
    InetSocketAddress bound =
        started.start(service, List.of(wanted), TransportOptions.DEFAULT).getFirst();
    transport = started;
    address = bound;
    return bound;
  }

  private void stopServing() {
    Transport stopped = transport;
    if (stopped != null) {
      transport = null;
      stopped.stop();
      reservePort();
    }
  }

  /**
   * Reserves the port, so that no other store or program takes it before the member restarts.
   * Connections are refused, because the socket does not listen.
   */
  private void reservePort() {
    Socket socket = new Socket();
    try {
      socket.setReuseAddress(true);
      socket.bind(address());
      reserved = socket;
    } catch (IOException e) {
      world.journal().note(name(number) + " cannot reserve its port: " + e.getMessage());
    }
  }

  private void releasePort() {
    Socket kept = reserved;
    if (kept != null) {
      reserved = null;
      try {
        kept.close();
      } catch (IOException e) {
        world.journal().note(name(number) + " cannot release its port: " + e.getMessage());
      }
    }
  }

  private KernelOptions kernelOptions(MemberIdentity self) {
    return new KernelOptions(
        self.clusterId(),
        id,
        REQUEST_BYTES_MAX,
        TXN_OPERATIONS_MAX,
        0,
        ELECTION_MILLIS,
        REQUEST_MILLIS,
        false,
        KernelOptions.Watch.of(600_000, REQUEST_BYTES_MAX),
        new KernelOptions.Cluster(
            name(number), List.of("http://127.0.0.1:0"), true, 1, false, List.of()),
        new KernelOptions.Retention.Everything(),
        MEMORY,
        FLUSH);
  }
}
