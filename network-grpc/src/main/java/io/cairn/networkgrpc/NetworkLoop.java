// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.grpctls.EpollHandler;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The single thread of the peer network. It handles the sockets and the tasks of this lane, and
 * owns all network state. One thread is enough, because it only copies bytes.
 */
@ThreadSafe
final class NetworkLoop implements Lane {
  private static final long STOP_SECONDS_MAX = 5;
  private static final long DRAIN_SECONDS_MAX = 1;

  private final ProcessExit exit;
  private final boolean epoll;
  private final EventLoopGroup group;
  private final EventExecutor loop;
  private final ChannelGroup connections;

  /** Creates the event loop. Its thread starts when the first task is submitted. */
  NetworkLoop(ProcessExit exit) {
    this.exit = exit;
    this.epoll = Epoll.isAvailable();
    IoHandlerFactory io = epoll ? EpollHandler::new : NioIoHandler.newFactory();
    this.group =
        new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("peer-network", true), io);
    this.loop = group.next();
    this.connections = new DefaultChannelGroup(loop);
  }

  /** Returns this loop as an {@code EventLoopGroup}, the type that Netty's bootstraps require. */
  EventLoopGroup group() {
    return group;
  }

  /** Creates an unbound server socket that can run on this event loop. */
  ServerChannel newListener() {
    return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
  }

  /** Returns the socket class for outgoing connections on this event loop. */
  Class<? extends Channel> clientType() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** Registers an accepted or outgoing connection of this loop. */
  void track(Channel connection) {
    connections.add(connection);
  }

  /**
   * Closes all connections gracefully, and waits up to a second until the peers have closed their
   * sides. Must not be called on the loop.
   */
  void drain() {
    var _ = connections.close().awaitUninterruptibly(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public String name() {
    return "peer-network";
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      if (!loop.isShuttingDown()) {
        throw e;
      }
      // Drop the task. The network has stopped, and a stopped lane ignores new tasks.
    }
  }

  /**
   * Runs a lane task on the calling thread, and acts as the task's top-level exception handler. If
   * the task throws, the process exits (rule X3 of the SPI).
   */
  void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      throw fail(failure);
    }
  }

  /** Exits the process after a fatal error. Netty by itself would only log the error. */
  Error fail(Throwable failure) {
    return exit.fail("a task on lane '" + name() + "' failed", failure);
  }

  /** Stops the loop. A caller on another thread waits until the loop has stopped. */
  void stop() {
    var end = group.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
    if (!loop.inEventLoop()) {
      end.syncUninterruptibly();
    }
  }
}
