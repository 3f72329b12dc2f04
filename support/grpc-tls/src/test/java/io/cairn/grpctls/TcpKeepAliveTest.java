// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.tls.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;

final class TcpKeepAliveTest {
  @Test
  void acceptedConnectionIsProbedAfterThirtySeconds() throws Exception {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ServerSockets sockets = new ServerSockets(loop.next());
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    InetSocketAddress bound =
        sockets.bind(
            new ListenAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                ListenAddress.Security.PLAIN),
            new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class),
            _ ->
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelActive(ChannelHandlerContext context) {
                    accepted.complete(context.channel());
                  }
                });

    try (Socket _ = new Socket(bound.getAddress(), bound.getPort())) {
      ChannelConfig config = accepted.get().config();

      assertThat(config.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(
              Stream.of(
                      ExtendedSocketOptions.TCP_KEEPIDLE,
                      ExtendedSocketOptions.TCP_KEEPINTERVAL,
                      ExtendedSocketOptions.TCP_KEEPCOUNT)
                  .map(option -> config.getOption(NioChannelOption.of(option))))
          .containsExactly(30, 15, 9);
    } finally {
      sockets.stop();
      loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }
}
