// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.channel.ChannelHandler;
import java.util.List;

/** The HTTP/1.1 endpoints that the peer port serves to scripts and installers. */
@ThreadSafe
public interface PeerHttpEndpoints {
  /**
   * The handlers of a new connection, for the end of its pipeline. They must not block.
   *
   * @return no handlers while the member has no store
   */
  List<ChannelHandler> handlers();
}
