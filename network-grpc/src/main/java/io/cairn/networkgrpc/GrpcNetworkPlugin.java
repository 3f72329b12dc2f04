// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.PeerHttpEndpoints;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.NetworkPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.tls.TlsProvider;
import java.net.InetAddress;

/** Connects the members by gRPC. */
public final class GrpcNetworkPlugin implements NetworkPlugin {
  /**
   * A message may exceed the request size limit by this many bytes, which leaves space for the
   * metadata of a log entry.
   */
  private static final int ENVELOPE_BYTES = 4 << 20;

  /**
   * The message size limit is never lower than this, so that a message can carry the largest log
   * entry (14 MiB). The message limit cannot be derived from this member's request limit alone. A
   * peer's request limit may be higher, and the log may hold entries that were written under a
   * higher limit.
   */
  public static final int MESSAGE_BYTES_MIN = 18 << 20;

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "peer-grpc",
        PluginDescriptor.Kind.NETWORK,
        PluginDescriptor.SPI_VERSION,
        "connections between members over gRPC");
  }

  @Override
  public MemberNetwork create(PluginContext context, Options options) {
    return new GrpcPeerNetwork(
        translate(options),
        context.scheduler(),
        context.time(),
        context.get(Rng.class),
        context.log(),
        context.get(ProcessExit.class),
        context.find(TlsProvider.class),
        context.find(PeerHttpEndpoints.class),
        context.settings().dataDirectory().resolve(GrpcPeerNetwork.KEY_FILE));
  }

  static PeerNetworkOptions translate(Options options) {
    PeerNetworkOptions standard =
        PeerNetworkOptions.standard(
                options.advertisedUrls(),
                options.requestBytesMax() + ENVELOPE_BYTES,
                options.electionMillis())
            .withMessagesUpTo(MESSAGE_BYTES_MIN)
            .withConnectionsMax(options.connectionsMax());
    InetAddress local = options.localAddress();
    return local == null ? standard : standard.withLocalAddress(local);
  }
}
