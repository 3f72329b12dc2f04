// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.environment.FileFailure;
import io.cairn.environment.RotatingFile;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.Repairs;
import io.cairn.server.audit.AuditHook;
import io.cairn.server.audit.AuditLog;
import io.cairn.server.audit.AuditOptions;
import io.cairn.server.config.ClientOptions;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.inspection.InspectedStore;
import io.cairn.server.metrics.ServerMetrics;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.Installed;
import io.cairn.server.process.LogOptions;
import io.cairn.server.requests.HookedStore;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.spi.transport.TransportPlugin;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves the store to clients, through every transport that has addresses. */
final class ClientService {
  private final ServerConfig config;
  private final EventLog log;
  private final ThreadLanes lanes;
  private final TimeSource time;
  private final ServerMetrics metrics;
  private final MemberParts parts;
  private final Repairs repairs;

  /**
   * The first listener serves the client URLs. The list is empty until {@link #listen} is called.
   */
  private final List<Listener> listeners = new ArrayList<>();

  private boolean defersClientUrls;

  @Inject
  ClientService(
      ServerConfig config,
      EventLog log,
      ThreadLanes lanes,
      TimeSource time,
      ServerMetrics metrics,
      MemberParts parts,
      Repairs repairs) {
    this.config = config;
    this.log = log;
    this.lanes = lanes;
    this.time = time;
    this.metrics = metrics;
    this.parts = parts;
    this.repairs = repairs;
  }

  /**
   * Checks early that the files needed for client connections are usable. Otherwise an unusable
   * file would not be reported until {@link #serve}. By then, a new member has already created its
   * data directory and waited for its peers.
   */
  void checkFiles(TlsProvider tls) throws StartFailure {
    if (offersTls()) {
      try {
        var _ = tls.open(TlsProvider.Role.CLIENT_LISTENER);
      } catch (IOException e) {
        throw StartFailure.cannotListen("--listen-client-urls", e);
      }
    }
    if (config.get(AuditOptions.AUDIT).isPresent()) {
      try (OutputStream file = open(config.get(AuditOptions.AUDIT).get())) {
        file.flush();
      } catch (IOException e) {
        throw new StartFailure("--audit-log: " + FileFailure.describe(e), e);
      }
    }
  }

  private boolean offersTls() {
    return config.get(ClientOptions.ADDRESSES).stream()
        .anyMatch(address -> address.security().offersTls());
  }

  /**
   * Creates the transports and registers their listeners in {@code started}. If a transport can
   * serve probes and metrics before the store is open, this method also binds its addresses.
   */
  void listen(int connectionsMax, StartedParts started) throws StartFailure {
    Map<Installed, List<ListenAddress>> others = new LinkedHashMap<>();
    for (Installed each : parts.plugins().all(PluginDescriptor.Kind.TRANSPORT)) {
      List<ListenAddress> addresses = ((TransportPlugin) each.plugin()).addresses(parts.settings());
      if (!each.descriptor().offers(TransportPlugin.CLIENT_URLS) && !addresses.isEmpty()) {
        others.put(each, addresses);
      }
    }
    // If there are additional transports, a quarter of the client connection limit is divided
    // equally among them.
    int share = others.isEmpty() ? 0 : Math.max(1, connectionsMax / 4 / others.size());
    add(
        parts.chosen(Choice.TRANSPORT),
        "--listen-client-urls",
        config.get(ClientOptions.ADDRESSES),
        Math.max(1, connectionsMax - share * others.size()));
    others.forEach(
        (plugin, addresses) -> add(plugin, "the configuration of " + plugin, addresses, share));
    if (defersClientUrls) {
      listeners.getFirst().defer();
    }
    for (Listener listener : listeners) {
      listener.listen(started);
    }
  }

  private void add(
      Installed plugin, String origin, List<ListenAddress> addresses, int connectionsMax) {
    TransportOptions options =
        config.get(ClientOptions.TRANSPORT).withConnectionsMax(connectionsMax);
    listeners.add(new Listener(plugin.name(), origin, parts.transport(plugin), addresses, options));
  }

  /**
   * Starts serving {@code store}, and registers the shutdown actions in {@code started}. Call
   * {@link #listen} first.
   *
   * @return the addresses bound for the client URLs
   */
  List<InetSocketAddress> serve(StoreService store, Kernel kernel, StartedParts started)
      throws StartFailure {
    StoreService served =
        InspectedStore.of(
            served(store, started),
            kernel,
            parts.access(),
            lanes,
            time,
            log,
            config.get(LogOptions.WARNINGS).requestNanos(),
            parts.requestPlugins().paced(),
            config.dataDir());

    for (Listener listener : listeners) {
      listener.serve(served);
      started.addOutward("client connections", listener::stop);
    }
    metrics.publish();
    started.addOutward("metrics", metrics::close);
    int timeoutMillis = config.get(ClusterOptions.REQUEST_TIMEOUT_MILLIS);
    listeners.forEach(each -> started.add("calls in flight", () -> each.drain(timeoutMillis)));
    log.info("ready to serve client requests");
    listeners.forEach(listener -> listener.logAddresses(log));
    return listeners.getFirst().bound();
  }

  /** Leaves the client URLs closed until {@link #openClientUrls}. Call this before the start. */
  void deferClientUrls() {
    defersClientUrls = true;
  }

  /** Returns the addresses bound for the client URLs. Call {@link #serve} first. */
  List<InetSocketAddress> openClientUrls() throws StartFailure {
    return listeners.getFirst().open(log);
  }

  /** Wraps the store to record client calls, if an audit log is configured. */
  private StoreService served(StoreService store, StartedParts started) throws StartFailure {
    if (config.get(AuditOptions.AUDIT).isEmpty()) {
      return store;
    }
    AuditOptions audit = config.get(AuditOptions.AUDIT).get();
    OutputStream file;
    try {
      file = open(audit);
    } catch (IOException e) {
      throw new StartFailure("--audit-log: " + FileFailure.describe(e), e);
    }
    AuditLog records = new AuditLog(file, lanes.lane("audit"), log, parts.heapBytes() / 32);
    started.add("audit log", records::close);
    metrics.add(records);
    repairs.listen(repair -> records.add(repair, time.wallMillis()));
    var hook =
        new AuditHook(
            audit, records, parts.access(), time, listeners.getFirst().transport()::errorText);
    parts.requestPlugins().audit(hook);
    return HookedStore.of(store, hook);
  }

  private static OutputStream open(AuditOptions audit) throws IOException {
    return RotatingFile.open(
        audit.file(), new RotatingFile.Policy(audit.bytesMax(), 0, audit.filesMax(), false, false));
  }
}
