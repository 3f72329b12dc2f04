// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apihttp.HttpPlugin;
import io.cairn.authrbac.RbacPlugin;
import io.cairn.environment.GivenSettings;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Creates a member's access control and API from the plugins that a server uses.
 *
 * @param services what the member offers to its plugins
 */
record MemberPlugins(List<Object> services) {
  private static final GrpcSettings GRPC = new GrpcSettings(1, 16 << 20, 16 << 20, 10_000);

  AccessPlugin.Parts access() {
    RbacPlugin rbac = new RbacPlugin();
    // The passwords of a test need no protection.
    return rbac.create(context(rbac, Map.of("bcrypt-cost", "4"), List.of()));
  }

  /** Creates a transport, which opens no port until it is started. */
  Transport transport(List<MountedRoutes> routes) {
    HttpPlugin http = new HttpPlugin();
    GrpcPlugin grpc = new GrpcPlugin(GRPC);
    Stream<?> frontend = http.create(context(http, Map.of(), List.of())).stream();
    return grpc.create(context(grpc, Map.of(), Stream.concat(frontend, routes.stream()).toList()));
  }

  /** Returns the context of a plugin. {@code parts} take precedence over the services. */
  PluginContext context(Plugin plugin, Map<String, String> options, List<?> parts) {
    return PluginContext.of(
        new GivenSettings(plugin.options(), options),
        Stream.concat(parts.stream(), services.stream()).toArray());
  }
}
