// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.grpctls.ServerSockets;
import io.cairn.grpctls.TlsGate;
import io.cairn.http2.ConnectionMemory;
import io.cairn.http2.Http2Handler;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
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

/** Accepts client connections up to their limit, with the security that each address requires. */
final class ClientListener {
  private static final int BACKLOG = 1024;

  /** The heap that an idle connection takes: channel, handlers and a full header table. */
  private static final int PLAIN_BYTES = 4 << 10;

  /** The heap that an idle connection takes if it uses TLS. */
  private static final int TLS_BYTES = 12 << 10;

  private final EventLoops loops;
  private final TlsGate gate;
  private final ClientMemory memory;
  private final ConnectionLimiter limiter;
  private final ServerSockets sockets;

  ClientListener(
      EventLoops loops,
      TlsGate gate,
      ClientMemory memory,
      int connectionsMax,
      ServerSockets sockets,
      EventLog log) {
    this.loops = loops;
    this.gate = gate;
    this.memory = memory;
    this.limiter = new ConnectionLimiter(connectionsMax, memory, loops.acceptors().next(), log);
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
    int fixedBytes = address.security().offersTls() ? TLS_BYTES : PLAIN_BYTES;
    ServerBootstrap listener =
        new ServerBootstrap()
            .group(loops.acceptors(), loops.workers())
            .channelFactory(() -> limiter.limit(loops.newListener(address), fixedBytes))
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.ALLOCATOR, Http2Handler.ALLOCATOR);
    return sockets.bind(
        address,
        listener,
        connection -> {
          ConnectionMemory.open(connection, memory, fixedBytes);
          return gate.before(served, address.security(), ConnectionMemory.of(connection));
        });
  }
}
