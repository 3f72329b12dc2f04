// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;

/**
 * Lets a connection resume soon after a cut. TCP doubles its pause after each lost retransmission,
 * so a cut of three seconds would silence a link for six.
 */
final class Retransmission {
  private static final int IPPROTO_TCP = 6;

  /** Keeps the first six pauses equal while few packets are in flight. */
  static final IntegerUnixChannelOption LINEAR =
      new IntegerUnixChannelOption("TCP_THIN_LINEAR_TIMEOUTS", IPPROTO_TCP, 16);

  /** The longest pause. Linux has this option since 6.15, and accepts 1 to 120 seconds. */
  static final IntegerUnixChannelOption PAUSE_MILLIS_MAX =
      new IntegerUnixChannelOption("TCP_RTO_MAX_MS", IPPROTO_TCP, 44);

  private Retransmission() {}

  /** Limits the pause to an election timeout, which exceeds the round trip of a usable link. */
  static void hasten(Channel connection, PeerNetworkOptions options) {
    if (connection instanceof EpollSocketChannel) {
      try {
        connection.config().setOption(LINEAR, 1);
        connection
            .config()
            .setOption(PAUSE_MILLIS_MAX, Math.clamp(options.silenceMillis() / 2, 1000, 120_000));
      } catch (ChannelException _) {
        // The kernel lacks the option. A link that stays silent is then replaced by the Pinger.
      }
    }
  }
}
