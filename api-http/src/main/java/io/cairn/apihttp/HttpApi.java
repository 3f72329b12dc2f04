// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.apigrpc.Startup;
import io.cairn.apihttp.connection.Http2Request;
import io.cairn.apihttp.connection.HttpConnectionHandler;
import io.cairn.apihttp.console.ConsoleEndpoints;
import io.cairn.apihttp.exchange.DeferredExchange;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.apihttp.exchange.JsonRenderer;
import io.cairn.apihttp.exchange.OriginPolicy;
import io.cairn.apihttp.gateway.Gateway;
import io.cairn.apihttp.keys.KeyEndpoints;
import io.cairn.apihttp.monitoring.HealthEndpoints;
import io.cairn.apihttp.monitoring.InformationEndpoints;
import io.cairn.apihttp.monitoring.LogLevelEndpoint;
import io.cairn.apihttp.monitoring.MemberEndpoints;
import io.cairn.apihttp.monitoring.MetricsEndpoint;
import io.cairn.apihttp.routes.RouteEndpoints;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.PeerHttpEndpoints;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the store over HTTP/1.1 and HTTP/2, on the addresses of the gRPC transport. */
@Singleton
@ThreadSafe
public final class HttpApi implements Extension, HttpFrontend, PeerHttpEndpoints {
  private final EventLog log;
  private final HttpSettings settings;
  private final PluginRegistry plugins;
  private final MetricsEndpoint metrics;
  private final JsonRenderer texts;

  // The last known members. Any event loop replaces and reads the list.
  private volatile List<Member> members = List.of();

  // Written once when the store is open, read by the thread of the peer network.
  private volatile @Nullable StoreService opened;

  HttpApi(
      EventLog log,
      HttpSettings settings,
      MetricRegistry registry,
      Scheduler scheduler,
      PluginRegistry plugins) {
    this.log = log;
    this.plugins = plugins;
    this.settings = settings;
    this.metrics = new MetricsEndpoint(registry, scheduler, log);
    this.texts = new JsonRenderer(scheduler);
  }

  @Override
  public void start(StoreService store) {
    opened = store;
  }

  @Override
  public boolean sharesAddresses() {
    return settings.addresses().isEmpty();
  }

  @Override
  public Map<ListenAddress, HttpFrontend> addresses() {
    Map<ListenAddress, HttpFrontend> served = new LinkedHashMap<>();
    settings.addresses().forEach(address -> served.put(address, this));
    HttpFrontend monitoring =
        startup -> new Routed(new HttpRouter(null, log, List.of(monitoring(startup))));
    settings.healthAddresses().forEach(address -> served.put(address, monitoring));
    return served;
  }

  @Override
  public Requests open(Startup startup) {
    HttpRouter.EndpointFinder afterStart =
        uri -> {
          GatewayServices services = startup.services();
          return services == null ? null : storeEndpoint(services, uri.rawPath());
        };
    HttpRouter store = new HttpRouter(null, log, List.of(afterStart));
    Endpoint deferred =
        (request, response) ->
            new DeferredExchange(startup, response, () -> store.begin(request, response));
    return new Routed(
        new HttpRouter(
            new OriginPolicy(settings.origins(), settings.hosts(), () -> memberUrls(startup)),
            log,
            List.of(
                monitoring(startup),
                uri -> startup.services() == null ? deferred : afterStart.find(uri))));
  }

  private List<String> memberUrls(Startup startup) {
    GatewayServices services = startup.services();
    if (services != null) {
      // A member responds to this at once, from its own state.
      var _ =
          services
              .store()
              .cluster()
              .list(Caller.LOCAL, false)
              .thenAccept(list -> members = list.members());
    }
    return Stream.concat(
            settings.advertisedUrls().stream(),
            members.stream().flatMap(member -> member.clientUrls().stream()))
        .toList();
  }

  /**
   * Creates the handlers for an HTTP/1.1 connection to the peer port. They serve information about
   * the members.
   */
  @Override
  public List<ChannelHandler> handlers() {
    StoreService store = opened;
    if (store == null) {
      return List.of();
    }
    MemberEndpoints members = new MemberEndpoints(store);
    HttpRouter router = new HttpRouter(null, log, List.of(uri -> members.endpoint(uri.rawPath())));
    return List.of(
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel connection) {
            HttpConnectionHandler.handlers(connection, router)
                .forEach(connection.pipeline()::addLast);
          }
        });
  }

  /**
   * Returns the endpoints for health checks and metrics. These endpoints work even while the member
   * is starting.
   */
  private HttpRouter.EndpointFinder monitoring(Startup startup) {
    HealthEndpoints health = new HealthEndpoints(startup, plugins, metrics.health(), log);
    return uri ->
        uri.rawPath().equals("/metrics")
            ? (request, response) -> metrics.begin(request, response, startup.services() == null)
            : health.endpoint(uri);
  }

  private @Nullable Endpoint storeEndpoint(GatewayServices services, String path) {
    Gateway gateway = new Gateway(services);
    Endpoint found = settings.gateway() ? gateway.endpoint(path) : null;
    if (found == null) {
      found = new KeyEndpoints(services, gateway, texts).endpoint(path);
    }
    if (found == null) {
      found =
          new InformationEndpoints(services.store(), plugins, settings.gateway()).endpoint(path);
    }
    if (found == null) {
      found = new LogLevelEndpoint(services, log).endpoint(path);
    }
    if (found == null) {
      found = new RouteEndpoints(services).endpoint(path);
    }
    return found == null && settings.console() && settings.gateway()
        ? new ConsoleEndpoints(services.store(), plugins).endpoint(path)
        : found;
  }

  /** Serves both versions of HTTP through one router. */
  private record Routed(HttpRouter router) implements Requests {
    @Override
    public List<ChannelHandler> http1(Channel connection) {
      return HttpConnectionHandler.handlers(connection, router);
    }

    @Override
    public void http2(Channel connection, Http2Stream stream, List<HeaderField> headers) {
      Http2Request.open(connection, stream, headers, router);
    }
  }
}
