// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;

/**
 * TCP keep-alive with etcd's timing. The probes detect a host that has vanished, and keep firewalls
 * and load balancers from dropping a quiet connection. By default, the operating system would wait
 * two hours before the first probe.
 */
public final class TcpKeepAlive {
  private static final int IDLE_SECONDS = 30;
  private static final int INTERVAL_SECONDS = 15;
  private static final int PROBES = 9;

  private TcpKeepAlive() {}

  /** Enables keep-alive on {@code connection}, unless it is a Unix socket. */
  public static void enable(Channel connection) {
    if (connection instanceof EpollSocketChannel socket) {
      socket
          .config()
          .setKeepAlive(true)
          .setTcpKeepIdle(IDLE_SECONDS)
          .setTcpKeepIntvl(INTERVAL_SECONDS)
          .setTcpKeepCnt(PROBES);
    } else if (connection instanceof NioSocketChannel socket) {
      // Netty skips an option that the platform does not have.
      ChannelConfig config = socket.config().setKeepAlive(true);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS);
      config.setOption(
          NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), INTERVAL_SECONDS);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
  }
}
