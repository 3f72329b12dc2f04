// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The routes of one plugin, as the server offers them to transports through their {@link
 * PluginContext}. The author of a route does not need this interface.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never. <b>Failure.</b> Stages fail with {@link
 * StoreException}.
 */
@ThreadSafe
public interface MountedRoutes {
  /** The routes. The paths of HTTP routes are complete (R4). */
  List<Route> list();

  /**
   * Authenticates {@code caller}, consults the interceptors, and runs a handler of these routes
   * (R5, R6).
   *
   * @param store the store that the transport serves
   */
  <Q, R> CompletionStage<R> call(
      Route.Handler<Q, R> handler, Q request, Caller caller, StoreService store);
}
