// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.Route;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreService;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;

/** Serves the gRPC methods of plugins, with the same limits and metrics as etcd's methods. */
public final class RouteServices {
  private RouteServices() {}

  /** Returns a service definition for each gRPC method of {@code plugins}. */
  public static List<ServerServiceDefinition> of(
      List<MountedRoutes> plugins, StoreService store, CallEnvironment environment) {
    List<ServerServiceDefinition> services = new ArrayList<>();
    for (MountedRoutes plugin : plugins) {
      for (Route route : plugin.list()) {
        if (route instanceof Route.Grpc(String name, Route.Handler<Bytes, Bytes> handler)) {
          int slash = name.indexOf('/');
          services.add(
              new ServiceBuilder(name.substring(0, slash), environment)
                  .<Bytes, Bytes>unary(
                      name.substring(slash + 1),
                      message -> message,
                      (caller, message) -> plugin.call(handler, message, caller, store),
                      message -> Reply.of(message.toByteArray()))
                  .build());
        }
      }
    }
    return services;
  }
}
