// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.internal.LazyLane;
import io.cairn.kernel.Kernel;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.PluginException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.StoreService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The interceptors and routes of a member. The thread that starts the member adds them, and then
 * calls {@link #start}.
 */
public final class RequestPlugins {
  private final PluginCalls.Environment environment;
  private final PacedCalls paced;
  private final List<InterceptorChain.Link> interceptors = new ArrayList<>();
  private final List<PluginRoutes> routes = new ArrayList<>();
  private final Map<String, Installed> routeOwners = new HashMap<>();

  // Written once before transports serve requests, and read by their threads.
  private volatile @Nullable InterceptorChain chain;

  /** Creates an instance without plugins. */
  public RequestPlugins(Scheduler scheduler, TimeSource time, EventLog log) {
    this.environment =
        new PluginCalls.Environment(
            scheduler, new LazyLane(scheduler, "plugin-timeouts"), time, log);
    this.paced = new PacedCalls(time);
  }

  /** The calls that have waited for the rate limit. */
  public PacedCalls paced() {
    return paced;
  }

  /** Adds an interceptor, and returns it. */
  public AsyncInterceptor add(Installed plugin, AsyncInterceptor interceptor) {
    var calls =
        new PluginCalls(
            "interceptor", plugin.name(), interceptor, interceptor.timeout(), environment);
    interceptors.add(new InterceptorChain.Link(interceptor, interceptor.order(), calls));
    interceptors.sort(
        Comparator.comparingInt(InterceptorChain.Link::order)
            .thenComparing(link -> link.calls().name()));
    return interceptor;
  }

  /**
   * Adds the routes of a plugin, and returns them.
   *
   * @throws PluginException if a route exists already (R1)
   */
  public Routes add(Installed plugin, Routes added) {
    var calls = new PluginCalls("route", plugin.name(), added, added.timeout(), environment);
    var mounted = new PluginRoutes(added.list(), calls, () -> Objects.requireNonNull(chain));
    for (Route route : mounted.list()) {
      Installed owner = routeOwners.put(route.name(), plugin);
      if (owner != null) {
        throw new PluginException(
            "%s declares the route '%s', which %s already serves; remove one of them"
                .formatted(plugin, route.name(), owner));
      }
    }
    routes.add(mounted);
    return added;
  }

  /** The names of the interceptors, in their order. */
  public List<String> interceptorNames() {
    return interceptors.stream().map(link -> link.calls().name()).toList();
  }

  /** Records all later calls of routes. */
  public void audit(StoreHook log) {
    routes.forEach(each -> each.audit(log));
  }

  /** The routes, for transports. */
  public List<MountedRoutes> routes() {
    return List.copyOf(routes);
  }

  /**
   * Starts the plugins, and returns the store for all clients and extensions. Without interceptors,
   * that is {@code store} itself.
   *
   * @param stops receives the action that stops each plugin
   */
  public StoreService start(Kernel store, MetricRegistry metrics, Consumer<Runnable> stops) {
    var started =
        new InterceptorChain(List.copyOf(interceptors), store.callers(), store.lease(), paced);
    chain = started;
    if (interceptors.isEmpty() && routes.isEmpty()) {
      return store;
    }
    StoreService served = interceptors.isEmpty() ? store : HookedStore.of(store, started);
    List<PluginCalls> checks = interceptors.stream().map(InterceptorChain.Link::calls).toList();
    List<PluginCalls> handlers = routes.stream().map(PluginRoutes::calls).toList();
    checks.forEach(each -> stops.accept(each.start(store)));
    handlers.forEach(each -> stops.accept(each.start(served)));
    metrics.add(PluginCalls.metricsOf(Stream.concat(checks.stream(), handlers.stream()).toList()));
    environment
        .log()
        .info(
            "started interceptors and routes",
            EventLog.field("interceptors-in-order", interceptorNames()),
            EventLog.field("routes", routeOwners.keySet().stream().sorted().toList()));
    return served;
  }
}
