// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.transport.SecureTransport;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;

/** Serves etcd's API with the server of grpc-java, if {@code --transport grpc-java} is given. */
public final class GrpcJavaPlugin implements TransportPlugin {
  static final PluginDescriptor DESCRIPTOR =
      PluginDescriptor.of(
          "grpc-java",
          PluginDescriptor.Kind.TRANSPORT,
          PluginDescriptor.SPI_VERSION,
          "etcd's v3 API on the server of grpc-java",
          SecureTransport.TLS,
          TransportPlugin.CLIENT_URLS);

  @Override
  public PluginDescriptor descriptor() {
    return DESCRIPTOR;
  }

  @Override
  public Transport create(PluginContext context) {
    return new GrpcTransport(Http2Server.GRPC_JAVA, GrpcSettings.of(context), context);
  }
}
