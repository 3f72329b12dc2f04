// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteContext;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes of one plugin, below their prefix and after the interceptors (R4-R6). */
@ThreadSafe
final class PluginRoutes implements MountedRoutes {
  private final List<Route> routes;
  private final PluginCalls calls;
  private final PluginCalls.Errors errors;
  private final Supplier<InterceptorChain> chain;

  // Written once before transports serve requests, and read by their threads.
  private volatile @Nullable StoreHook audit;

  /** Routes may share a handler, so each gets a wrapper that names it in the audit log. */
  private record Named<Q, R>(String name, Route.Handler<Q, R> handler)
      implements Route.Handler<Q, R> {
    @Override
    public R handle(Q request, RouteContext context) throws Exception {
      return handler.handle(request, context);
    }
  }

  PluginRoutes(List<Route> declared, PluginCalls calls, Supplier<InterceptorChain> chain) {
    String prefix = "/plugins/" + calls.name();
    this.routes = declared.stream().map(route -> mount(prefix, route)).toList();
    this.calls = calls;
    // The handler may have written before its fault, so these errors leave the outcome open (V9).
    this.errors =
        new PluginCalls.Errors(
            _ -> true,
            new Reason.Internal(calls + " failed"),
            new Reason.TimedOut(Reason.TimedOut.Cause.NONE));
    this.chain = chain;
  }

  private static Route mount(String prefix, Route route) {
    return switch (route) {
      case Route.Http(String method, String path, var handler) ->
          new Route.Http(method, prefix + path, new Named<>(method + " " + prefix + path, handler));
      case Route.Grpc(String name, var handler) -> new Route.Grpc(name, new Named<>(name, handler));
    };
  }

  void audit(StoreHook log) {
    audit = log;
  }

  PluginCalls calls() {
    return calls;
  }

  @Override
  public List<Route> list() {
    return routes;
  }

  @Override
  public <Q, R> CompletionStage<R> call(
      Route.Handler<Q, R> handler, Q request, Caller caller, StoreService store) {
    StoreHook log = audit;
    return log == null
        ? admitAndRun(handler, request, caller, store)
        : log.around(
            caller,
            new StoreCall.Route(handler instanceof Named<Q, R> named ? named.name() : calls.name()),
            () -> admitAndRun(handler, request, caller, store));
  }

  private <Q, R> CompletionStage<R> admitAndRun(
      Route.Handler<Q, R> handler, Q request, Caller caller, StoreService store) {
    return StoreFutures.then(
        chain.get().admit(caller, requester -> Request.of(requester, Request.Kind.ROUTE)),
        requester -> {
          Supplier<R> work =
              () -> handle(handler, request, new RouteContext(requester, caller, store));
          return calls.call(workers -> CompletableFuture.supplyAsync(work, workers), errors);
        });
  }

  private static <Q, R> R handle(Route.Handler<Q, R> handler, Q request, RouteContext context) {
    if (context.caller().call().ended()) {
      throw new StoreException(new Reason.RequestCanceled());
    }
    try {
      return Objects.requireNonNull(handler.handle(request, context), "the handler returned null");
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }
}
