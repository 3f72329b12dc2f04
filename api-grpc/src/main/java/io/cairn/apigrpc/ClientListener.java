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
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Accepts client connections up to the connection limit, and applies the security settings of each
 * address.
 */
final class ClientListener {
  static final int BACKLOG = 1024;

  /**
   * How much unsent output a socket takes. Linux would take megabytes, which count toward a
   * container's limit but toward no account. Data in flight is not limited.
   */
  private static final int UNSENT_BYTES = 64 << 10;

  /**
   * The heap memory of an idle plaintext connection, including its channel, its handlers and a full
   * header table.
   */
  private static final int PLAIN_BYTES = 4 << 10;

  /** The heap memory of an idle connection that uses TLS. */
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
   * @param protocol creates the handlers for a connection once it has passed the {@link TlsGate}
   * @return the bound address, including its port
   * @throws IOException if the address cannot be bound; the message names the address
   */
  InetSocketAddress bind(ListenAddress address, Function<Channel, List<ChannelHandler>> protocol)
      throws IOException {
    return bind(
        address,
        0,
        (local, socket, acceptor) ->
            ServerSockets.await(
                new ServerBootstrap()
                    .group(loops.acceptors(), loops.workers())
                    .channelFactory(() -> socket)
                    .option(ChannelOption.SO_BACKLOG, BACKLOG)
                    .childOption(ChannelOption.ALLOCATOR, Http2Handler.ALLOCATOR)
                    .childHandler(once(connection -> acceptor.accept(connection, protocol)))
                    .bind(local)));
  }

  /**
   * Starts {@code server} listening on {@code address}.
   *
   * @param serverBytes the additional heap memory that the server uses for each idle connection
   */
  InetSocketAddress bind(ListenAddress address, int serverBytes, Server server) throws IOException {
    int fixedBytes = serverBytes + (address.security().offersTls() ? TLS_BYTES : PLAIN_BYTES);
    Acceptor acceptor =
        (connection, protocol) -> {
          ConnectionMemory.open(connection, memory, fixedBytes);
          if (connection instanceof EpollSocketChannel tcp) {
            var _ = tcp.config().setTcpNotSentLowAt(UNSENT_BYTES);
          }
          ChannelHandler served =
              once(passed -> protocol.apply(passed).forEach(passed.pipeline()::addLast));
          sockets.accept(
              connection, gate.before(served, address.security(), ConnectionMemory.of(connection)));
        };
    return sockets.bind(
        address,
        local -> {
          ServerChannel socket = limiter.limit(loops.newListener(address), fixedBytes);
          server.bind(local, socket, acceptor);
          return socket;
        });
  }

  /**
   * Returns a handler that runs {@code action} when it is added to a pipeline, and then removes
   * itself.
   */
  static ChannelHandler once(Consumer<Channel> action) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel connection) {
        action.accept(connection);
      }
    };
  }

  /** A server implementation that accepts connections on a listening socket. */
  @FunctionalInterface
  interface Server {
    /**
     * Binds {@code socket} to {@code local}, and passes incoming connections to {@code acceptor}.
     */
    void bind(SocketAddress local, ServerChannel socket, Acceptor acceptor) throws IOException;
  }

  /** Takes over a connection that has just been accepted. */
  @FunctionalInterface
  interface Acceptor {
    /** Adds the handlers of {@code protocol} once the connection has passed the {@link TlsGate}. */
    void accept(Channel connection, Function<Channel, List<ChannelHandler>> protocol);
  }
}
