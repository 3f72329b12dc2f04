// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.SequencedCollection;

/**
 * Chooses which connection to close when there are too many unidentified connections.
 *
 * <p>If new connections were refused, a client could lock out all others by holding idle
 * connections. Instead, this class finds the host with the most connections and chooses that host's
 * oldest connection. A host that floods the port displaces only its own connections.
 */
public final class Eviction {
  private Eviction() {}

  /** Chooses the connection to close. {@code oldestFirst} must not be empty. */
  public static Channel choose(SequencedCollection<Channel> oldestFirst) {
    Map<Object, Integer> counts = new HashMap<>();
    int most = 0;
    for (Channel connection : oldestFirst) {
      most = Math.max(most, counts.merge(hostOf(connection), 1, Integer::sum));
    }
    Integer wanted = most;
    return oldestFirst.stream()
        .filter(connection -> wanted.equals(counts.get(hostOf(connection))))
        .findFirst()
        .orElseThrow();
  }

  /** Closes the socket from the head of its pipeline, so that no handler can delay the close. */
  public static void closeAtOnce(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    var _ = first == null ? connection.close() : first.close();
  }

  /** Returns the remote host of a connection. All Unix socket clients count as one host. */
  private static Object hostOf(Channel connection) {
    return connection.remoteAddress() instanceof InetSocketAddress inet ? inet.getAddress() : "";
  }
}
