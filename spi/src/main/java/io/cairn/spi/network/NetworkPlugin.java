// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.network;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A plugin of the kind {@code NETWORK}, which connects the members. A server has exactly one. */
@ThreadSafe
public interface NetworkPlugin extends Plugin {
  /**
   * The settings that the server derives for its network.
   *
   * @param advertisedUrls the peer URLs of this member
   * @param localAddress the source address of outgoing connections; null lets the system choose
   * @param requestBytesMax the largest request that this member accepts from a client
   * @param electionMillis the election timeout
   * @param connectionsMax the maximum number of incoming connections, given the available file
   *     descriptors
   */
  record Options(
      List<String> advertisedUrls,
      @Nullable InetAddress localAddress,
      int requestBytesMax,
      int electionMillis,
      int connectionsMax) {}

  /** Creates the network without starting it. */
  MemberNetwork create(PluginContext context, Options options);
}
