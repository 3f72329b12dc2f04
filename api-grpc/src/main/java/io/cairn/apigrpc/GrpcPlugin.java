// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;
import java.util.Optional;

/** Serves etcd's API over gRPC, with Cairn's own implementation of HTTP/2. */
public final class GrpcPlugin implements TransportPlugin {
  private final Optional<GrpcSettings> settings;

  /** Creates the plugin with the default settings. */
  public GrpcPlugin() {
    this(Optional.empty());
  }

  GrpcPlugin(Optional<GrpcSettings> settings) {
    this.settings = settings;
  }

  @Override
  public PluginDescriptor descriptor() {
    return GrpcTransport.DESCRIPTOR;
  }

  @Override
  public boolean isPreferred() {
    return true;
  }

  @Override
  public Transport create(PluginContext context) {
    return new GrpcTransport(
        Http2Server.BUILT_IN,
        context.log(),
        settings.or(() -> Optional.of(GrpcSettings.of(context))),
        context.find(HttpFrontend.class),
        context.find(TlsProvider.class),
        context.find(RequestTracer.class),
        context.find(ClientMemory.class),
        context.all(MountedRoutes.class));
  }
}
