// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.channel.ChannelHandler;
import java.util.List;

/** The HTTP/1.1 endpoints that the peer port serves to scripts and installers. */
@ThreadSafe
public interface PeerHttpEndpoints {
  /**
   * Returns the handlers to append to the pipeline of a new connection. They must not block.
   *
   * @return an empty list while the member has no store
   */
  List<ChannelHandler> handlers();
}
