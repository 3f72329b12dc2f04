// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.apihttp.HttpApi;
import io.cairn.networkgrpc.PeerPages;
import io.cairn.spi.store.StoreService;
import io.netty.channel.ChannelHandler;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The HTTP endpoints that are served on the peer port. */
@Singleton
final class MemberPages implements PeerPages {
  private final HttpApi api;

  // Written once when the kernel is open, read by the thread of the peer network.
  private volatile @Nullable StoreService store;

  @Inject
  MemberPages(HttpApi api) {
    this.api = api;
  }

  @Override
  public void open(StoreService store) {
    this.store = store;
  }

  @Override
  public List<ChannelHandler> handlers() {
    StoreService present = store;
    return present == null ? List.of() : api.handlersForPeers(present);
  }
}
