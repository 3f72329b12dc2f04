// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.EarlyTransport;
import io.cairn.spi.transport.SecureTransport;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One transport and its addresses. */
final class Listener {
  private final String name;
  private final String origin;
  private final Transport transport;
  private final List<ListenAddress> addresses;
  private final TransportOptions options;
  private List<InetSocketAddress> bound = List.of();

  // Guarded by this after the start, because any thread of an embedding program may call open.
  private boolean isDeferred;
  private @Nullable StoreService waiting;

  /**
   * Creates a listener. {@code origin} names the setting that configures the addresses, for use in
   * error messages.
   */
  Listener(
      String name,
      String origin,
      Transport transport,
      List<ListenAddress> addresses,
      TransportOptions options) {
    this.name = name;
    this.origin = origin;
    this.transport = transport;
    this.addresses = addresses;
    this.options = options;
  }

  Transport transport() {
    return transport;
  }

  List<InetSocketAddress> bound() {
    return bound;
  }

  /** Leaves the addresses unbound until {@link #open}. */
  void defer() {
    isDeferred = true;
    bound = addresses.stream().map(ListenAddress::address).toList();
  }

  /** Starts a deferred transport, unless it has been stopped, and returns the addresses. */
  synchronized List<InetSocketAddress> open(EventLog log) throws StartFailure {
    if (waiting != null) {
      bound = start(waiting);
      waiting = null;
      isDeferred = false;
      logAddresses(log);
    }
    return bound;
  }

  void drain(long timeoutMillis) {
    if (forbidOpening()) {
      transport.drain(timeoutMillis);
    }
  }

  void stop() {
    if (forbidOpening()) {
      transport.stop();
    }
  }

  /** Returns whether the transport has been started. */
  private synchronized boolean forbidOpening() {
    waiting = null;
    return !isDeferred;
  }

  /** Binds the addresses, if the transport can listen before the store is open. */
  void listen(StartedParts started) throws StartFailure {
    if (!(transport instanceof SecureTransport)
        && addresses.stream().anyMatch(address -> address.security().offersTls())) {
      throw new StartFailure(origin + ": transport '" + name + "' has no TLS");
    }
    if (transport instanceof EarlyTransport early && !isDeferred) {
      try {
        bound = early.listen(addresses, options);
      } catch (IOException e) {
        throw StartFailure.cannotListen(originOf(e), e);
      }
      started.addOutward("client listeners", early::stop);
    }
  }

  void serve(StoreService store) throws StartFailure {
    if (isDeferred) {
      waiting = store;
    } else if (transport instanceof EarlyTransport early) {
      early.serve(store);
    } else {
      bound = start(store);
    }
  }

  private List<InetSocketAddress> start(StoreService store) throws StartFailure {
    try {
      return transport instanceof SecureTransport secure
          ? secure.startSecured(store, addresses, options)
          : transport.start(
              store, addresses.stream().map(ListenAddress::address).toList(), options);
    } catch (IOException e) {
      throw StartFailure.cannotListen(originOf(e), e);
    }
  }

  void logAddresses(EventLog log) {
    if (isDeferred) {
      return;
    }
    for (int i = 0; i < Math.min(addresses.size(), bound.size()); i++) {
      ListenAddress wanted = addresses.get(i);
      InetSocketAddress address = bound.get(i);
      log.info(
          wanted.security() == ListenAddress.Security.TLS
              ? "serving client traffic securely"
              : "serving client traffic insecurely; this is strongly discouraged!",
          field("traffic", name),
          field(
              "address",
              wanted
                  .socket()
                  .map(Path::toString)
                  .orElseGet(
                      () -> address.getAddress().getHostAddress() + ":" + address.getPort())));
    }
  }

  /**
   * The transport of the client URLs also binds the separate addresses of HTTP and of the metrics.
   */
  private String originOf(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    boolean isOther =
        origin.startsWith("--")
            && message.startsWith("listen tcp")
            && addresses.stream()
                .noneMatch(each -> message.endsWith(":" + each.address().getPort()));
    return isOther ? "--listen-metrics-urls or --listen-client-http-urls" : origin;
  }
}
