// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.RequestReader;
import io.cairn.apigrpc.service.EtcdServices;
import io.cairn.grpctls.ServerSockets;
import io.cairn.grpctls.TlsGate;
import io.cairn.http2.Http2Handler;
import io.cairn.http2.Http2Options;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.EarlyTransport;
import io.cairn.spi.transport.SecureTransport;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.spi.transport.TransportPlugin;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.group.ChannelGroupFuture;
import io.netty.handler.ssl.SslHandler;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves a store to clients of etcd's gRPC API. */
@Singleton
public final class GrpcTransport implements EarlyTransport, MetricSource {

  /** The name that selects this transport in the configuration. */
  public static final String NAME = "grpc";

  static final PluginDescriptor DESCRIPTOR =
      new PluginDescriptor(
          NAME,
          PluginDescriptor.Kind.TRANSPORT,
          PluginDescriptor.SPI_VERSION,
          "etcd's v3 API over gRPC",
          List.of(SecureTransport.TLS, TransportPlugin.CLIENT_URLS));

  private final EventLog log;
  private final Http2Server server;
  private final GrpcSettings settings;
  private final @Nullable HttpFrontend frontend;
  private final TlsProvider tls;
  private final RequestTracer tracer;
  private final ClientMemory memory;
  private final List<MountedRoutes> routes;

  // Written by start and stop, read by the thread that collects metrics.
  private volatile @Nullable Running running;

  /** The resources that exist between start and stop. */
  private record Running(
      EventLoops loops,
      CallEnvironment environment,
      ServerSockets sockets,
      Startup startup,
      GrpcJavaListener grpcJava) {}

  GrpcTransport(Http2Server server, GrpcSettings settings, PluginContext member) {
    this.server = server;
    this.settings = settings;
    this.log = member.log();
    this.frontend = member.find(HttpFrontend.class).orElse(null);
    this.tls = member.find(TlsProvider.class).orElse(TlsProvider.NONE);
    this.tracer = member.find(RequestTracer.class).orElse(RequestTracer.OFF);
    this.memory = member.get(ClientMemory.class);
    this.routes = member.all(MountedRoutes.class);
  }

  @Override
  public PluginDescriptor descriptor() {
    return server == Http2Server.GRPC_JAVA ? GrpcJavaPlugin.DESCRIPTOR : DESCRIPTOR;
  }

  @Override
  public List<InetSocketAddress> start(
      StoreService store, List<InetSocketAddress> addresses, TransportOptions options)
      throws IOException {
    return startSecured(
        store,
        addresses.stream().map(address -> new ListenAddress(address, Security.PLAIN)).toList(),
        options);
  }

  @Override
  public List<InetSocketAddress> startSecured(
      StoreService store, List<ListenAddress> addresses, TransportOptions options)
      throws IOException {
    List<InetSocketAddress> bound = listen(addresses, options);
    serve(store);
    return bound;
  }

  @Override
  public List<InetSocketAddress> listen(List<ListenAddress> addresses, TransportOptions options)
      throws IOException {
    if (running != null) {
      throw new IllegalStateException("the transport is already started");
    }
    Map<ListenAddress, HttpFrontend> httpAddresses =
        frontend == null ? Map.of() : frontend.addresses();
    boolean isSecured =
        Stream.concat(addresses.stream(), httpAddresses.keySet().stream())
            .anyMatch(each -> each.security().offersTls());
    TlsGate gate = new TlsGate("client", isSecured ? openTls() : null, log);
    CallEnvironment environment =
        settings.environment(log, options.requestBytesMax(), options.measuresDurations(), tracer);
    EventLoops loops = EventLoops.start(settings);
    ServerSockets sockets = new ServerSockets(loops.acceptors().next());
    ClientListener listener =
        new ClientListener(loops, gate, memory, options.connectionsMax(), sockets, log);
    Startup startup = new Startup();
    var grpcJava = new GrpcJavaListener(listener, loops, startup, environment, options);
    Running started = new Running(loops, environment, sockets, startup, grpcJava);
    running = started;
    HttpFrontend.Requests shared =
        frontend != null && frontend.sharesAddresses() ? frontend.open(started.startup) : null;
    try {
      List<InetSocketAddress> bound = new ArrayList<>();
      for (ListenAddress wanted : addresses) {
        bound.add(
            switch (server) {
              case BUILT_IN ->
                  listener.bind(
                      wanted, protocols(new ApiSelector.Apis(true, shared), started, options));
              case GRPC_JAVA -> grpcJava.bind(wanted, shared);
            });
      }
      for (Map.Entry<ListenAddress, HttpFrontend> http : httpAddresses.entrySet()) {
        var apis = new ApiSelector.Apis(false, http.getValue().open(started.startup));
        var _ = listener.bind(http.getKey(), protocols(apis, started, options));
      }
      return List.copyOf(bound);
    } catch (IOException e) {
      stop();
      throw e;
    }
  }

  @Override
  public String errorText(StoreException refusal) {
    return GatewayServices.textOf(refusal);
  }

  @Override
  public void serve(StoreService store) {
    Running started = running;
    if (started == null) {
      throw new IllegalStateException("the transport is not listening");
    }
    List<ServerServiceDefinition> services = EtcdServices.of(store, started.environment);
    started.startup.complete(new GatewayServices(store, services, routes, started.environment));
  }

  private TlsEngines openTls() throws IOException {
    TlsEngines engines = tls.open(TlsProvider.Role.CLIENT_LISTENER);
    return server == Http2Server.GRPC_JAVA && frontend != null && frontend.sharesAddresses()
        ? GrpcJavaListener.preferringHttp1(engines)
        : engines;
  }

  /**
   * Returns a function that creates the handlers for a new connection. The handlers serve {@code
   * apis}.
   */
  private static Function<Channel, List<ChannelHandler>> protocols(
      ApiSelector.Apis apis, Running started, TransportOptions options) {
    Function<Channel, List<ChannelHandler>> http2 =
        connection ->
            List.of(
                new Http2Handler(
                    http2Options(connection, options),
                    new ApiSelector(connection, apis, started.startup, started.environment)));
    return ProtocolDetector.before(started.startup, http2, apis.frontend());
  }

  private static Http2Options http2Options(Channel connection, TransportOptions options) {
    // etcd limits the rate of pings only on connections without TLS, and clients rely on that.
    boolean isTls = connection.pipeline().get(SslHandler.class) != null;
    return new Http2Options(
        Math.clamp(options.concurrentStreamsMax(), 1, Integer.MAX_VALUE),
        RequestReader.WINDOW_BYTES,
        isTls ? 0 : options.keepAliveMinMillis(),
        options.keepAliveIntervalMillis(),
        options.keepAliveTimeoutMillis());
  }

  @Override
  public void collect(MetricSink sink) {
    Running toMeasure = running;
    if (toMeasure != null) {
      toMeasure.environment().metrics().collect(sink);
    }
  }

  @Override
  public void drain(long timeoutMillis) {
    Running toDrain = running;
    if (toDrain == null) {
      return;
    }
    ChannelGroupFuture end = toDrain.sockets().drain();
    toDrain.environment().drain();
    var _ = end.awaitUninterruptibly(timeoutMillis);
  }

  @Override
  public void stop() {
    Running toStop = running;
    if (toStop == null) {
      return;
    }
    running = null;
    toStop.sockets().stop();
    toStop.grpcJava().stop();
    toStop.loops().stop();
  }
}
