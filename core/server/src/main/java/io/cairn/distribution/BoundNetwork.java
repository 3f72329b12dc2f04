// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Lazy;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.NetworkOwner;
import io.cairn.spi.network.NetworkPlugin;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.StoreService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Presents the peer network of the {@linkplain BoundParts deprecated wiring} as a plugin. The
 * consensus engine uses the bound object, and the server runs the network that this object is or
 * wraps. Only the thread that starts the member uses this class.
 */
final class BoundNetwork implements NetworkPlugin, NetworkOwner {
  private final Lazy<PeerNetwork> bound;
  private @Nullable MemberNetwork adopted;
  private Consumer<StoreService> whenOpen = _ -> {};

  BoundNetwork(Lazy<PeerNetwork> bound) {
    this.bound = bound;
  }

  @Override
  public PluginDescriptor descriptor() {
    return BoundParts.describe(PluginDescriptor.Kind.NETWORK);
  }

  @Override
  public void adopt(MemberNetwork network, Consumer<StoreService> whenOpen) {
    this.adopted = network;
    this.whenOpen = whenOpen;
  }

  @Override
  public MemberNetwork create(PluginContext context, Options options) {
    var _ = bound.get(); // The network's constructor calls adopt.
    if (adopted == null) {
      throw new IllegalStateException(
          "the bound PeerNetwork does not inject GrpcPeerNetwork; provide a NetworkPlugin instead");
    }
    return adopted;
  }

  PeerNetwork bound() {
    return bound.get();
  }

  void open(StoreService store) {
    whenOpen.accept(store);
  }
}
