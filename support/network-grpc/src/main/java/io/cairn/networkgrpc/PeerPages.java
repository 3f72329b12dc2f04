// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;
import io.netty.channel.ChannelHandler;
import java.util.List;

/** The HTTP/1.1 endpoints that the peer port serves to scripts and installers. */
@ThreadSafe
public interface PeerPages {
  /** Serves information about {@code store} from now on. */
  void open(StoreService store);

  /**
   * The handlers of a new connection, for the end of its pipeline. They must not block.
   *
   * @return no handlers before {@link #open} is called
   */
  List<ChannelHandler> handlers();
}
