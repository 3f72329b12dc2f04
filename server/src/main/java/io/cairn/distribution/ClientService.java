// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.apigrpc.GrpcTransport;
import io.cairn.distribution.audit.AuditLog;
import io.cairn.distribution.audit.AuditOptions;
import io.cairn.distribution.audit.AuditedStore;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.metrics.ServerMetrics;
import io.cairn.environment.FileFailure;
import io.cairn.environment.RotatingFile;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.SecureTransport;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the store to clients. */
final class ClientService {
  private final ServerConfig config;
  private final EventLog log;
  private final ThreadLanes lanes;
  private final TimeSource time;
  private final ServerMetrics metrics;
  private final Map<String, Provider<Transport>> transports;
  private final ServedAccess access;

  /** Null until {@link #listen}. */
  private @Nullable Transport transport;

  private int connectionsMax;
  private List<InetSocketAddress> bound = List.of();

  @Inject
  ClientService(
      ServerConfig config,
      EventLog log,
      ThreadLanes lanes,
      TimeSource time,
      ServerMetrics metrics,
      Map<String, Provider<Transport>> transports,
      ServedAccess access) {
    this.config = config;
    this.log = log;
    this.lanes = lanes;
    this.time = time;
    this.metrics = metrics;
    this.transports = transports;
    this.access = access;
  }

  /**
   * Fails if a file needed for client connections cannot be used. {@link #serve} would detect that
   * too, but only after a new member has created its data directory and waited for its peers.
   */
  void checkFiles(TlsProvider tls) throws StartException {
    if (config.listen().clientAddresses().stream()
        .anyMatch(address -> address.security().offersTls())) {
      try {
        var _ = tls.open(TlsProvider.Role.CLIENT_LISTENER);
      } catch (IOException e) {
        throw StartException.cannotListen("--listen-client-urls", e);
      }
    }
    if (config.audit().isPresent()) {
      try (OutputStream file = open(config.audit().get())) {
        file.flush();
      } catch (IOException e) {
        throw new StartException("--audit-log: " + FileFailure.describe(e), e);
      }
    }
  }

  /**
   * Binds the client addresses, if the transport can serve probes and metrics without a store.
   * Registers the listeners in {@code started}.
   */
  void listen(int connectionsMax, StartedParts started) throws StartException {
    Provider<Transport> provider = transports.get(GrpcTransport.NAME);
    if (provider == null) {
      throw new IllegalStateException("this distribution has no transport 'grpc'");
    }
    this.connectionsMax = connectionsMax;
    this.transport = provider.get();
    metrics.add(transport);
    if (transport instanceof GrpcTransport grpc) {
      try {
        bound = grpc.listen(config.listen().clientAddresses(), options());
      } catch (IOException e) {
        throw StartException.cannotListen("--listen-client-urls", e);
      }
      started.add("client listeners", grpc::stop);
    }
  }

  /**
   * Serves {@code store} after {@link #listen}, and registers the parts to stop in {@code started}.
   *
   * @return the addresses bound
   */
  List<InetSocketAddress> serve(StoreService store, StartedParts started) throws StartException {
    Transport transport = Objects.requireNonNull(this.transport);
    StoreService served = served(store, started);
    if (transport instanceof GrpcTransport grpc) {
      grpc.serve(served);
    } else {
      try {
        bound = start(transport, served);
      } catch (IOException e) {
        throw StartException.cannotListen("--listen-client-urls", e);
      }
    }
    started.add("client connections", transport::stop);
    metrics.publish();
    started.add("metrics", metrics::close);
    started.add(
        "calls under way",
        () -> transport.drain(MemberHome.requestTimeoutMillis(config.cluster())));
    log.info("ready to serve client requests");
    for (int i = 0; i < bound.size(); i++) {
      ListenAddress wanted = config.listen().clientAddresses().get(i);
      log.info(
          wanted.security() == Security.TLS
              ? "serving client traffic securely"
              : "serving client traffic insecurely; this is strongly discouraged!",
          field("traffic", "grpc"),
          field("address", shown(wanted, bound.get(i))));
    }
    return bound;
  }

  private static String shown(ListenAddress wanted, InetSocketAddress address) {
    return wanted.socket().isPresent()
        ? wanted.socket().get().toString()
        : address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  /** Wraps the store to record client calls, if an audit log is configured. */
  private StoreService served(StoreService store, StartedParts started) throws StartException {
    if (config.audit().isEmpty()) {
      return store;
    }
    AuditOptions audit = config.audit().get();
    OutputStream file;
    try {
      file = open(audit);
    } catch (IOException e) {
      throw new StartException("--audit-log: " + FileFailure.describe(e), e);
    }
    AuditLog records = new AuditLog(file, lanes.lane("audit"), log);
    started.add("audit log", records::close);
    metrics.add(records);
    return new AuditedStore(store, audit, records, access.control(), access.authenticator(), time);
  }

  private static OutputStream open(AuditOptions audit) throws IOException {
    return RotatingFile.open(
        audit.file(), new RotatingFile.Policy(audit.bytesMax(), 0, audit.filesMax(), false, false));
  }

  private TransportOptions options() {
    return config.listen().transport().withConnectionsMax(connectionsMax);
  }

  private List<InetSocketAddress> start(Transport transport, StoreService store)
      throws IOException {
    TransportOptions options = options();
    List<ListenAddress> addresses = config.listen().clientAddresses();
    if (transport instanceof SecureTransport secure) {
      return secure.startSecured(store, addresses, options);
    }
    if (addresses.stream().anyMatch(address -> address.security().offersTls())) {
      throw new IOException("transport '" + transport.descriptor().name() + "' has no TLS");
    }
    return transport.start(store, addresses.stream().map(ListenAddress::address).toList(), options);
  }
}
