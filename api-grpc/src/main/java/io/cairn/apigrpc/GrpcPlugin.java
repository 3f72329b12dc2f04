// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;
import java.util.function.Function;

/** Serves etcd's API over gRPC, with Cairn's own implementation of HTTP/2. */
public final class GrpcPlugin implements TransportPlugin {
  private final Function<PluginContext, GrpcSettings> settings;

  /** Creates the plugin, which sizes its transport by the member's processors and heap. */
  public GrpcPlugin() {
    this.settings = GrpcSettings::of;
  }

  /** Creates the plugin with fixed sizes, for tests. */
  public GrpcPlugin(GrpcSettings settings) {
    this.settings = _ -> settings;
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
    return new GrpcTransport(Http2Server.BUILT_IN, settings.apply(context), context);
  }
}
