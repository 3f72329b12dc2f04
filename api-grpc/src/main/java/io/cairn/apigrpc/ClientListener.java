// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.grpctls.TlsGate;
import io.cairn.grpctls.UnixSocket;
import io.cairn.spi.tls.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelGroupFuture;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The addresses on which clients connect, and the connections that they have accepted. */
final class ClientListener {
  private static final int BACKLOG = 1024;

  private final EventLoops loops;
  private final TlsGate gate;
  private final ConnectionLimiter limiter;
  private final ChannelGroup sockets;
  private final ChannelGroup connections;

  ClientListener(EventLoops loops, TlsGate gate, ConnectionLimiter limiter) {
    this.loops = loops;
    this.gate = gate;
    this.limiter = limiter;
    this.sockets = new DefaultChannelGroup(loops.acceptors().next());
    // Once closed, it also closes a connection that was accepted in the last moment.
    this.connections = new DefaultChannelGroup(loops.acceptors().next(), true);
  }

  /**
   * Binds {@code address}, until {@link #close} or the end of the event loops.
   *
   * @param protocol makes the handlers of a connection that has passed the {@link TlsGate}
   * @return the address with its port
   * @throws IOException naming the address, if it cannot be bound
   */
  InetSocketAddress bind(ListenAddress address, Function<Channel, List<ChannelHandler>> protocol)
      throws IOException {
    ChannelHandler served =
        initializer(
            connection -> protocol.apply(connection).forEach(connection.pipeline()::addLast));
    ServerBootstrap listener =
        new ServerBootstrap()
            .group(loops.acceptors(), loops.workers())
            .channelFactory(() -> limiter.limit(loops.newListener(address)))
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.ALLOCATOR, loops.allocator())
            .childHandler(
                initializer(connection -> {
                  connection.pipeline().addLast(gate.before(served, address.security()));
                  var _ = connections.add(connection);
                }));
    if (address.socket().isEmpty()) {
      // A client that vanishes while it watches would otherwise keep its connection until there is
      // an event for it.
      var _ = listener.childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    try {
      ChannelFuture bound = listener.bind(UnixSocket.bindable(address)).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(bound.cause());
      }
      var _ = sockets.add(bound.channel());
      return UnixSocket.bound(
          address,
          bound.channel().localAddress() instanceof InetSocketAddress inet ? inet.getPort() : 0);
    } catch (IOException e) {
      throw UnixSocket.failure(address, e);
    }
  }

  /** Releases the addresses. Each connection closes when its responses have been sent. */
  ChannelGroupFuture close() {
    var _ = sockets.close().awaitUninterruptibly();
    return connections.close();
  }

  private static ChannelHandler initializer(Consumer<Channel> action) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel connection) {
        action.accept(connection);
      }
    };
  }
}
