// SPDX-License-Identifier: Apache-2.0
package com.example.pinned;

import io.cairn.networkgrpc.GrpcNetworkPlugin;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.NetworkPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.stream.Stream;

/** Cairn's peer network, whose outgoing connections use the address of one network interface. */
public final class PinnedNetwork implements NetworkPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "pinned",
        PluginDescriptor.Kind.NETWORK,
        PluginDescriptor.SPI_VERSION,
        "peer connections from one interface",
        REPLACES_BUILT_IN);
  }

  @Override
  public List<Option> options() {
    return List.of(Option.text("pinned-interface", "Interface from which to connect to peers."));
  }

  @Override
  public MemberNetwork create(PluginContext context, Options options) {
    String name = context.settings().text("pinned-interface");
    return new GrpcNetworkPlugin()
        .create(
            context,
            new Options(
                options.advertisedUrls(),
                name.isEmpty() ? options.localAddress() : addressOf(name),
                options.requestBytesMax(),
                options.electionMillis(),
                options.connectionsMax()));
  }

  static InetAddress addressOf(String name) {
    try {
      return Stream.ofNullable(NetworkInterface.getByName(name))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(Inet4Address.class::isInstance)
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "--pinned-interface: no interface '" + name + "' has an IPv4 address"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
