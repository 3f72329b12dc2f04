// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import io.cairn.spi.tls.TlsProvider;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connections to the endpoints of a discovery registry. Each connection is opened on first use. */
final class RegistryChannels implements AutoCloseable {
  private static final String HTTPS = "https://";
  private static final String HTTP = "http://";

  private final Discovery.Registry registry;
  private final TlsProvider provider;
  private final List<Endpoint> endpoints;

  /** An endpoint's configured name and its gRPC channel. */
  record Endpoint(String name, ManagedChannel channel) {}

  /**
   * Creates the configured channels.
   *
   * @throws IllegalStateException naming the file that TLS cannot use
   */
  RegistryChannels(Discovery.Registry registry, TlsProvider provider) {
    this.provider = provider;
    this.registry = registry;
    this.endpoints =
        registry.endpoints().stream().map(name -> new Endpoint(name, open(name))).toList();
  }

  List<Endpoint> all() {
    return endpoints;
  }

  private ManagedChannel open(String endpoint) {
    boolean isSecure =
        endpoint.startsWith(HTTPS) || (!endpoint.startsWith(HTTP) && registry.security().always());
    String target =
        endpoint.substring(endpoint.indexOf("://") < 0 ? 0 : endpoint.indexOf("://") + 3);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(target)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                Math.clamp(registry.dialNanos() / 1_000_000, 1, Integer.MAX_VALUE))
            .keepAliveTime(Math.max(1, registry.pingNanos()), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(Math.max(1, registry.silenceNanos()), TimeUnit.NANOSECONDS);
    return isSecure ? builder.sslContext(tls()).build() : builder.usePlaintext().build();
  }

  private SslContext tls() {
    try {
      return new JdkSslContext(
          provider.clientContext(registry.security().files()),
          /* isClient= */ true,
          /* ciphers= */ null,
          IdentityCipherSuiteFilter.INSTANCE,
          new ApplicationProtocolConfig(
              ApplicationProtocolConfig.Protocol.ALPN,
              SelectorFailureBehavior.NO_ADVERTISE,
              SelectedListenerFailureBehavior.ACCEPT,
              ApplicationProtocolNames.HTTP_2),
          ClientAuth.NONE,
          /* protocols= */ null,
          /* startTls= */ false);
    } catch (IOException e) {
      throw new IllegalStateException(
          "--discovery-cert, --discovery-key or --discovery-cacert cannot be used: "
              + e.getMessage(),
          e);
    }
  }

  @Override
  public void close() {
    endpoints.forEach(each -> each.channel().shutdownNow());
  }
}
