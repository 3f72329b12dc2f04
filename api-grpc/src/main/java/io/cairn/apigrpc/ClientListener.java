// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.grpctls.ServerSockets;
import io.cairn.grpctls.TlsGate;
import io.cairn.http2.Http2Handler;
import io.cairn.spi.tls.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;

/** Accepts clients: up to their limit, and with the security that each address requires. */
final class ClientListener {
  private static final int BACKLOG = 1024;

  private final EventLoops loops;
  private final TlsGate gate;
  private final ConnectionLimiter limiter;
  private final ServerSockets sockets;

  ClientListener(EventLoops loops, TlsGate gate, ConnectionLimiter limiter, ServerSockets sockets) {
    this.loops = loops;
    this.gate = gate;
    this.limiter = limiter;
    this.sockets = sockets;
  }

  /**
   * Binds {@code address}.
   *
   * @param protocol makes the handlers of a connection that has passed the {@link TlsGate}
   * @return the address with its port
   * @throws IOException naming the address, if it cannot be bound
   */
  InetSocketAddress bind(ListenAddress address, Function<Channel, List<ChannelHandler>> protocol)
      throws IOException {
    ChannelHandler served =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel connection) {
            protocol.apply(connection).forEach(connection.pipeline()::addLast);
          }
        };
    ServerBootstrap listener =
        new ServerBootstrap()
            .group(loops.acceptors(), loops.workers())
            .channelFactory(() -> limiter.limit(loops.newListener(address)))
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.ALLOCATOR, Http2Handler.ALLOCATOR);
    return sockets.bind(address, listener, _ -> gate.before(served, address.security()));
  }
}
