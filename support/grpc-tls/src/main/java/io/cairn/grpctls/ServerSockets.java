// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelGroupFuture;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.function.Function;

/** The sockets on which an endpoint listens, and the connections that they have accepted. */
@ThreadSafe
public final class ServerSockets {
  private static final long STOP_MILLIS = 2_000;

  private final ChannelGroup sockets;
  private final ChannelGroup connections;

  /** Binds a listening socket. */
  @FunctionalInterface
  public interface Binder {
    /** Returns a socket that is bound to {@code local}. */
    Channel bind(SocketAddress local) throws IOException;
  }

  /** Creates an empty set of sockets, which will run on {@code acceptor}. */
  public ServerSockets(EventExecutor acceptor) {
    this.sockets = new DefaultChannelGroup(acceptor);
    // A connection may still be accepted during shutdown. Passing true makes the group close any
    // connection that is added after the group was closed.
    this.connections = new DefaultChannelGroup(acceptor, true);
  }

  /**
   * Binds {@code listener} to {@code address}, and waits for the bind to finish. The address is
   * either a port or a Unix socket.
   *
   * @param handler creates the first handler of each connection
   * @return the bound address, including the assigned port
   * @throws IOException naming the address, if it cannot be bound
   */
  public InetSocketAddress bind(
      ListenAddress address, ServerBootstrap listener, Function<Channel, ChannelHandler> handler)
      throws IOException {
    listener.childHandler(
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel connection) {
            accept(connection, handler.apply(connection));
          }
        });
    return bind(address, local -> await(listener.bind(local)));
  }

  /**
   * Uses {@code binder} to listen on {@code address}. Accepted connections must be passed to {@link
   * #accept}.
   *
   * @return the bound address, including the assigned port
   * @throws IOException naming the address, if it cannot be bound
   */
  public InetSocketAddress bind(ListenAddress address, Binder binder) throws IOException {
    Path file = address.socket().orElse(null);
    try {
      Channel socket = binder.bind(file == null ? address.address() : UnixSocket.prepare(file));
      var _ = sockets.add(socket);
      return socket.localAddress() instanceof InetSocketAddress inet
          ? new InetSocketAddress(address.address().getAddress(), inet.getPort())
          : address.address();
    } catch (IOException e) {
      // Use the same wording as Go, because scripts search for this message.
      throw new IOException(
          file == null
              ? "listen tcp " + NetUtil.toSocketAddressString(address.address())
              : "listen unix " + file,
          e);
    }
  }

  /** Registers a connection that has just been accepted, and adds its first handler. */
  public void accept(Channel connection, ChannelHandler first) {
    TcpKeepAlive.enable(connection);
    connection.pipeline().addLast(first);
    var _ = connections.add(connection);
  }

  /** Waits until a socket is bound, and returns it. */
  public static Channel await(ChannelFuture bound) throws IOException {
    if (!bound.awaitUninterruptibly().isSuccess()) {
      throw new IOException(bound.cause());
    }
    return bound.channel();
  }

  /** Closes the listening sockets. Each connection closes when its responses have been sent. */
  public ChannelGroupFuture drain() {
    var _ = sockets.close().awaitUninterruptibly();
    // grpc-java completes a request to close at once, so wait for the end of each connection.
    var _ = connections.close();
    return connections.newCloseFuture();
  }

  /**
   * Closes all sockets immediately. Stopping the event loop is not enough, because that may leave
   * sockets open.
   */
  public void stop() {
    ChannelGroupFuture closed = drain();
    connections.forEach(Eviction::closeAtOnce);
    var _ = closed.awaitUninterruptibly(STOP_MILLIS);
  }
}
