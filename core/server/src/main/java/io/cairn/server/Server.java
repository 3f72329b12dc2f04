// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.FileFailure;
import io.cairn.environment.ProcessLimits;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.member.MemberRun;
import io.cairn.member.StartResult;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.MemberOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.metrics.ServerMetrics;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.tracing.OpenTelemetryTracer;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.storage.StorageException;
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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs one member in this process.
 *
 * <p>At startup, the server first binds all addresses, so that probes and metrics respond. It then
 * starts the member, and finally serves clients. The started parts are stopped in reverse order,
 * both at shutdown and when a later step of the start fails. A leader transfers leadership before
 * it disconnects its clients.
 */
public final class Server {
  /**
   * A read on its caller's thread never blocks, so a longer wait would only hide a view that has
   * leaked.
   */
  private static final int READ_MILLIS_MAX = 10_000;

  /**
   * The number of threads that the process must be able to create. It covers lanes, event loops and
   * native engines, including threads that are created after startup.
   */
  private static final int THREADS = 32;

  /** How long a stopping member waits for the upload of its last changes. */
  private static final long LAST_UPLOAD_SECONDS = 3;

  private final ServerConfig config;
  private final ThreadLanes lanes;
  private final StorageFailureExit exit;
  private final MemberParts parts;
  private final ServerMetrics metrics;
  private final MemberAssembly assembly;
  private final ClientService clients;
  private final StartedParts started;
  private final EventLog log;
  private final CompletableFuture<Void> departed = new CompletableFuture<>();
  // Written before departed completes.
  private volatile boolean needsOperator;

  private Optional<MemberRun> member = Optional.empty();
  private Runnable whenOpened = () -> {};
  private @Nullable StoreService store;
  private List<InetSocketAddress> bound = List.of();

  // Written during startup, and read by a thread that fails.
  private volatile @Nullable Kernel opened;

  // Written during startup, and read by the thread that handles signals.
  private volatile TlsProvider tls = TlsProvider.NONE;

  @Inject
  Server(
      ServerConfig config,
      ThreadLanes lanes,
      StorageFailureExit exit,
      MemberParts parts,
      ServerMetrics metrics,
      MemberAssembly assembly,
      ClientService clients,
      StartedParts started) {
    this.config = config;
    this.lanes = lanes;
    this.exit = exit;
    this.parts = parts;
    this.metrics = metrics;
    this.assembly = assembly;
    this.clients = clients;
    this.started = started;
    this.log = parts.log();
  }

  /** Builds a server, without starting it, from the plugins of {@code config}. */
  public static Server of(ServerConfig config, EventLog log) {
    return DaggerServerComponent.factory().create(config, log).server();
  }

  /** Returns the addresses bound for clients; none if the server was stopped early. */
  List<InetSocketAddress> addresses(StartResult result) throws StartFailure {
    return switch (result) {
      case StartResult.Serving _, StartResult.Stopped _, StartResult.Removed _ -> bound;
      case StartResult.Restart restart -> throw new StartFailure(restart.reason());
      case StartResult.Refused refused ->
          throw refused.cause() instanceof StartFailure own
              ? own
              : new StartFailure(refused.message(), refused.cause());
    };
  }

  /** Starts the server. Nothing is left running if the start is refused or needs a restart. */
  StartResult attempt(Optional<StartResult.Restart> previous, CompletableFuture<?> stopRequested) {
    StartResult result;
    try {
      result = await(prepare(stopRequested), previous, stopRequested);
      if (result instanceof StartResult.Serving(Kernel kernel)) {
        protect(kernel);
        bound = clients.serve(store(), kernel, started);
        started.add("leadership", () -> handOver(kernel));
      }
    } catch (StartFailure | StorageException | ConsensusException | IllegalStateException e) {
      result = new StartResult.Refused(e);
    } catch (IOException e) {
      result = new StartResult.Refused(FileFailure.describe(e), List.of(), e);
    } catch (NoClassDefFoundError e) {
      result = new StartResult.Refused(new PluginException(e));
    } catch (RuntimeException | Error e) {
      var _ = started.stop();
      throw e;
    }
    // Log a refusal first, because an error during the stop could terminate the process.
    if (result instanceof StartResult.Refused refused) {
      refused.hints().forEach(log::warn);
      log.log(EventLog.Level.FATAL, "failed to start", field("error", refused.message()));
    }
    if (result instanceof StartResult.Refused || result instanceof StartResult.Restart) {
      var _ = started.stop();
    }
    return result;
  }

  /** Lets the process restart itself for a repair, until {@code stopRequested} completes. */
  void allowRestart(CompletableFuture<?> stopRequested) {
    exit.restartWhile(() -> !stopRequested.isDone());
  }

  /** Runs {@code action} when the data directory is open, before clients are served. */
  void whenOpened(Runnable action) {
    whenOpened = action;
  }

  /** Replaces the termination of the process after a fatal error. Call this before the start. */
  void failWith(ProcessExit replacement) {
    exit.failWith(replacement);
  }

  /**
   * Stops all work after a fatal error, from any thread. {@link #stop} then only disconnects the
   * member, and awaits the tasks in progress.
   */
  void freeze() {
    started.abandonState();
    lanes.freeze();
    Optional.ofNullable(opened).ifPresent(kernel -> kernel.memberStatus().withdraw());
  }

  /**
   * Returns the store, with its interceptors. It is available after a successful start.
   *
   * @throws IllegalStateException if the store is not available yet
   */
  public StoreService store() {
    if (store == null) {
      throw new IllegalStateException("the server has not been started");
    }
    return store;
  }

  /** Leaves the client URLs closed until {@link #openClientUrls}. Call this before the start. */
  public void deferClientUrls() {
    clients.deferClientUrls();
  }

  /**
   * Returns the addresses bound for clients. It binds deferred ones, unless the server has stopped.
   */
  public List<InetSocketAddress> openClientUrls() throws StartFailure {
    return clients.openClientUrls();
  }

  /** The server's metrics, for additional exporters. */
  public ServerMetrics metrics() {
    return metrics;
  }

  /** Reloads changed certificates, keys and CAs. New connections use them. */
  void refreshCertificates() {
    tls.refresh();
  }

  /** Completes when this member has been removed from its cluster and has to stop. */
  CompletableFuture<Void> departed() {
    return departed;
  }

  /** Whether the member has departed with data that its cluster lacks. */
  boolean needsOperator() {
    return needsOperator;
  }

  /** Assembles the member and binds the addresses. */
  private MemberRun prepare(CompletableFuture<?> stopRequested) throws StartFailure, IOException {
    FileDescriptorBudget descriptors = FileDescriptorBudget.ofThisProcess();
    descriptors.requireEnough();
    ProcessLimits.requireThreads(THREADS);
    parts.logDropIns();
    parts.requireInstalled();
    FileVolume volume = new FileVolume(config.dataDir(), parts.get(Disk.class), config.walDir());
    started.add("data directory", volume::unlock);
    if (parts.get(RequestTracer.class) instanceof AutoCloseable tracer) {
      started.addOutward("traces", tracer::close);
      if (tracer instanceof OpenTelemetryTracer own) {
        own.warnings().forEach(log::warn);
      }
    }
    started.add("engine", this::closeKernel);
    started.addOutward("lanes", lanes::close);
    MemberRun run = assembly.assemble(volume, stopRequested, this::connected);
    member = Optional.of(run);
    tls = parts.tls();
    List<ListenAddress> peerAddresses = config.get(ClusterOptions.PEER_ADDRESSES);
    log.info(
        "configuring peer listeners",
        field(
            "listen-peer-urls",
            peerAddresses.stream().map(address -> url(address, address.address())).toList()));
    try {
      parts.network().bindSecured(peerAddresses);
    } catch (IOException e) {
      throw StartFailure.cannotListen("--listen-peer-urls", e);
    }
    clients.checkFiles(tls);
    clients.listen(descriptors.clients(), started);
    parts.policies().requireRecorded(config.get(MemberOptions.RELEASED_POLICIES));
    started.add("consensus and state machine", run::stop);
    started.add("archiver", () -> stopArchiver(run));
    exit.reportTo(run);
    StoreFutures.relay(run.departed().thenRun(() -> needsOperator = run.needsOperator()), departed);
    return run;
  }

  /** Runs all steps of the member's start on this thread, which alone may create plugins' parts. */
  private static StartResult await(
      MemberRun run, Optional<StartResult.Restart> previous, CompletableFuture<?> stopRequested) {
    BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
    CompletableFuture<StartResult> result = run.start(previous, steps::add, stopRequested);
    try {
      while (!result.isDone()) {
        steps.take().run();
      }
      return result.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new StartResult.Refused("the start was interrupted", List.of(), e);
    }
  }

  private void connected(Kernel kernel) {
    opened = kernel;
    whenOpened.run();
    store =
        parts
            .requestPlugins()
            .start(
                kernel,
                parts.get(MetricRegistry.class),
                stop -> started.addOutward("interceptor or route", stop::run));
    exit.handOverWith(() -> handOver(kernel));
    for (Extension extension : parts.all(Extension.class)) {
      extension.start(store());
      started.addOutward("extension", extension::stop);
    }
    parts.logRunning();
    parts.requireRunning();
  }

  /** Puts the plugins' protections in force, once the member has caught up with its cluster. */
  private void protect(Kernel kernel) throws StartFailure, IOException {
    List<String> logins = parts.logins();
    if (!logins.isEmpty() && !kernel.auth().isEnabled()) {
      throw new StartFailure(
          "authentication is disabled, so every client would be served in spite of %1$s. For a new store, add --root-password-file or --initial-users-file. For a store in use, start without %1$s, run 'etcdctl user add root' and 'etcdctl auth enable', and then add it again"
              .formatted(String.join(" and ", logins)));
    }
    parts.sharedAccess().open(kernel.callers().authenticator());
    parts.policies().record();
  }

  private void stopArchiver(MemberRun run) throws InterruptedException, ExecutionException {
    try {
      run.stopArchiver().toCompletableFuture().get(LAST_UPLOAD_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      log.warn("stopping before the last changes have reached the archive");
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
          .get(config.get(ClusterOptions.REQUEST_TIMEOUT_MILLIS), TimeUnit.MILLISECONDS);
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
   * Releases the kernel's memory. Reads may run until the lanes have stopped, and a moment longer
   * on the threads of an embedding program.
   */
  private void closeKernel() {
    for (int millis = 0;
        millis < READ_MILLIS_MAX && member.filter(MemberRun::stopReads).isPresent();
        millis++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    member.ifPresent(MemberRun::close);
  }
}
