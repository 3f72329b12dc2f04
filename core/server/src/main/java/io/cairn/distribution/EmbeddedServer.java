// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.client.CairnClient;
import io.cairn.environment.FileFailure;
import io.cairn.server.FailureContainment;
import io.cairn.server.NettyVersion;
import io.cairn.server.Server;
import io.cairn.server.ServerCommand;
import io.cairn.server.StartFailure;
import io.cairn.server.StartedServer;
import io.cairn.server.config.ClientOptions;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.process.LogOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A server within this JVM, for tests and for single-process applications. It is the same server as
 * the packaged one, with the same options; environment variables are ignored. It changes no setting
 * of the JVM.
 *
 * <p>Several servers may run in one JVM, each in its own data directory. A fatal error of the
 * server, such as a failed disk sync, terminates this JVM, unless the server was {@linkplain
 * #start(Distribution, Consumer, String...) started with a callback}.
 *
 * <p><b>Threads.</b> All methods may be called from any thread, but only one thread may call {@link
 * #close}.
 */
public final class EmbeddedServer implements AutoCloseable {
  /**
   * Default options that select free local ports. Callers can override them, because the last
   * occurrence of an option wins.
   */
  private static final List<String> FREE_LOCAL_PORTS =
      List.of(
          "--listen-client-urls=http://127.0.0.1:0",
          "--advertise-client-urls=http://127.0.0.1:0",
          "--listen-peer-urls=http://127.0.0.1:0");

  /** The options by which a program tells other processes where to connect. */
  private static final Pattern NAMES_ADDRESS = Pattern.compile("--?(listen-(?!peer)|config-file)");

  private final Server server;
  private final Runnable stop;
  private final List<ListenAddress> addresses;
  private final CairnClient client;
  private final List<KeyWatch> watches = new CopyOnWriteArrayList<>();

  private EmbeddedServer(Server server, List<ListenAddress> addresses, Runnable stop) {
    this.stop = stop;
    this.server = server;
    this.addresses = addresses;
    this.client = CairnClient.of(server.store());
  }

  /**
   * Starts the {@linkplain Distribution#installed installed} distribution and returns when it is
   * ready.
   *
   * @param options the server's command-line options; if they name no addresses for clients, only
   *     this JVM can use the store until {@link #clientUrl} is called
   * @throws StartException if the server cannot start; nothing is left running then
   * @throws io.cairn.distribution.config.ConfigException if the options are invalid
   */
  public static EmbeddedServer start(String... options) throws StartException {
    return start(Distribution.installed(), options);
  }

  /**
   * Starts a server from a custom distribution, such as {@code
   * Distribution.installed().with(plugin)}.
   */
  public static EmbeddedServer start(Distribution distribution, String... options)
      throws StartException {
    return start(distribution, Optional.empty(), options);
  }

  /**
   * Starts a server whose fatal errors do not terminate the JVM.
   *
   * <p>A failed server stays silent for good. It closes its connections and its {@link #client},
   * and {@link #store} refuses further requests. Requests that are in flight there may never
   * complete. The server keeps its memory, the failed thread and the lock on its data directory
   * until the JVM exits.
   *
   * @param onFailure is called at most once, on its own thread, after the server has gone silent. A
   *     fatal error during the start causes a {@link StartException} instead
   */
  public static EmbeddedServer start(
      Distribution distribution, Consumer<Throwable> onFailure, String... options)
      throws StartException {
    return start(distribution, Optional.of(onFailure), options);
  }

  private static EmbeddedServer start(
      Distribution distribution, Optional<Consumer<Throwable>> onFailure, String... options)
      throws StartException {
    try {
      return start(distribution, onFailure, List.of(options));
    } catch (StartFailure e) {
      throw new StartException(e.getMessage(), e.getCause());
    } catch (PluginException e) {
      throw new StartException(e.getMessage(), e);
    }
  }

  private static EmbeddedServer start(
      Distribution distribution, Optional<Consumer<Throwable>> onFailure, List<String> options)
      throws StartException, StartFailure {
    NettyVersion.check();
    List<String> all = Stream.concat(FREE_LOCAL_PORTS.stream(), options.stream()).toList();
    ServerConfig config = Configuration.read(all, Map.of(), Main.plugins(distribution)).resolve();
    EventLog log;
    try {
      log = ServerCommand.open(config.get(LogOptions.LOG));
    } catch (IOException e) {
      throw new StartException("cannot open the log: " + FileFailure.describe(e), e);
    }
    ServerCommand.logNotices(config.values(), log);
    boolean isPrivate = options.stream().noneMatch(each -> NAMES_ADDRESS.matcher(each).lookingAt());
    Supplier<Server> servers =
        () -> {
          Server server = Server.of(config, log);
          if (isPrivate) {
            server.deferClientUrls();
          }
          return server;
        };
    if (onFailure.isEmpty()) {
      return of(StartedServer.start(servers, new CompletableFuture<>()), config, Server::stop);
    }
    FailureContainment containment = new FailureContainment(log);
    EmbeddedServer embedded = of(containment.start(servers), config, containment::stop);
    containment.whenFailed(embedded::closeClients, onFailure.get());
    return embedded;
  }

  private static EmbeddedServer of(
      StartedServer started, ServerConfig config, Consumer<Server> stop) throws StartException {
    Server server = started.server();
    if (started.addresses().isEmpty()) {
      stop.accept(server);
      throw new StartException("the member has been permanently removed from the cluster", null);
    }
    return new EmbeddedServer(
        server, config.get(ClientOptions.ADDRESSES), () -> stop.accept(server));
  }

  /**
   * Returns the URL of the first TCP address. If there is no TCP address, returns the URL of a Unix
   * socket.
   */
  private static URI clientUrl(List<ListenAddress> wanted, List<InetSocketAddress> bound) {
    for (int i = 0; i < bound.size(); i++) {
      InetSocketAddress address = bound.get(i);
      if (!address.isUnresolved()) {
        String host = address.getAddress().getHostAddress();
        return URI.create(
            (wanted.get(i).security() == ListenAddress.Security.TLS ? "https://" : "http://")
                + (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + address.getPort());
      }
    }
    String file = wanted.getFirst().socket().orElseThrow().toAbsolutePath().toString();
    return URI.create(
        (wanted.getFirst().security() == ListenAddress.Security.TLS ? "unixs://" : "unix://")
            + file);
  }

  /**
   * The Java API for applications. Each call returns the same client, which is closed with the
   * server. {@code CairnClient.of(store())} creates a client that can be closed separately.
   */
  public CairnClient client() {
    return client;
  }

  /**
   * Returns the low-level store interface that transports use. It must not be used after {@link
   * #close}.
   */
  public StoreService store() {
    return server.store();
  }

  /**
   * Publishes the server's metrics through {@code telemetry} until the server is closed. If an
   * instance was registered with {@link io.opentelemetry.api.GlobalOpenTelemetry} before the server
   * started, that instance receives the metrics automatically.
   */
  public void publishMetrics(OpenTelemetry telemetry) {
    server.metrics().publish(telemetry);
  }

  /**
   * Calls {@code listener} once for each future change to {@code keys}. The calls are made in
   * order, on a dedicated thread. {@link CairnClient#watch} also offers past revisions and previous
   * values.
   *
   * @return a handle for the watch; closing the handle or the server cancels the watch
   */
  public KeyWatch watch(KeyRange keys, Consumer<KeyWatch.Change> listener) {
    KeyWatch watch = new KeyWatch(store().watch(), keys, listener);
    watches.removeIf(KeyWatch::hasEnded);
    watches.add(watch);
    return watch;
  }

  /**
   * The URL for etcd clients, such as {@code http://127.0.0.1:37163}. If the options name no
   * address for clients, the first call opens a free port, which every process of this machine can
   * reach.
   *
   * @throws IllegalStateException if no port can be opened
   */
  public URI clientUrl() {
    try {
      return clientUrl(addresses, server.openClientUrls());
    } catch (StartFailure e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Stops the server, and returns when it has stopped completely. */
  @Override
  public void close() {
    closeClients();
    stop.run();
  }

  private void closeClients() {
    client.close();
    watches.forEach(KeyWatch::close);
  }
}
