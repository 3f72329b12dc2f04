// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of client connections, for all listeners together.
 *
 * <p>Each connection takes a file descriptor and a fixed amount of memory. A process without free
 * descriptors cannot write its files, and idle connections must not use up the memory that requests
 * need. When the descriptor limit or the memory limit is reached, the listeners stop accepting, and
 * further clients wait in the operating system's queue. Connections that have been idle for {@link
 * #IDLE_MILLIS} are then closed to admit new clients.
 */
@OnLane("grpc-accept")
final class ConnectionLimiter {
  static final long IDLE_MILLIS = 10_000;

  private static final long SWEEP_MILLIS = 250;

  /** Each sweep for idle connections closes at most 1/SWEEP_DIVISOR of all connections. */
  private static final int SWEEP_DIVISOR = 16;

  private final int connectionsMax;
  private final ClientMemory memory;
  private final EventLoop acceptor;
  private final EventLog log;
  private final List<Channel> listeners = new ArrayList<>();
  private int connections;
  private long bytes;
  private boolean isReported;

  /** The task that closes idle connections; null while the listeners accept connections. */
  private @Nullable Future<?> sweep;

  /** Creates a limiter for listeners that run on the event loop {@code acceptor}. */
  ConnectionLimiter(int connectionsMax, ClientMemory memory, EventLoop acceptor, EventLog log) {
    this.connectionsMax = connectionsMax;
    this.memory = memory;
    this.acceptor = acceptor;
    this.log = log;
  }

  /**
   * Applies the connection limit to {@code listener}. The listener must not be bound yet.
   *
   * @param fixedBytes the fixed amount of memory that each connection uses
   */
  ServerChannel limit(ServerChannel listener, int fixedBytes) {
    listener.pipeline().addLast(new Counter(fixedBytes + MemoryAccount.SPARE_BYTES));
    return listener;
  }

  private void count(int change, int bytesEach) {
    connections += change;
    bytes += (long) change * bytesEach;
    applyLimits();
  }

  private void sweep() {
    applyLimits(); // The memory limit rises again when leases or users are deleted.
    if (sweep != null) {
      memory.evictIdle(Math.ceilDiv(connections, SWEEP_DIVISOR), IDLE_MILLIS);
    }
  }

  private void applyLimits() {
    boolean isFull = connections >= connectionsMax || bytes >= memory.capacity() * 3 / 4;
    if (isFull && sweep == null) {
      listeners.forEach(listener -> listener.config().setAutoRead(false));
      sweep =
          acceptor.scheduleWithFixedDelay(
              this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
      report();
    } else if (!isFull && sweep != null) {
      sweep.cancel(false);
      sweep = null;
      listeners.forEach(listener -> listener.config().setAutoRead(true));
    }
  }

  private void report() {
    if (!isReported) {
      isReported = true;
      log.warn(
          "the limit of client connections is reached, so new connections wait and idle ones are"
              + " closed; raise "
              + (connections >= connectionsMax
                  ? "the limit of open files (LimitNOFILE= in the systemd unit, or ulimit -n)"
                  : "--memory-budget"),
          field("connections", connections));
    }
  }

  private void onAcceptor(Runnable task) {
    try {
      acceptor.execute(task);
    } catch (RejectedExecutionException e) {
      if (!acceptor.isShuttingDown()) {
        throw e;
      }
      // The transport has stopped and accepts no more connections.
    }
  }

  /** Counts each new connection before it is passed to its event loop. */
  private final class Counter extends ChannelInboundHandlerAdapter {
    private final int bytesEach;

    Counter(int bytesEach) {
      this.bytesEach = bytesEach;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      listeners.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      count(1, bytesEach);
      var _ =
          ((Channel) connection)
              .closeFuture()
              .addListener(_ -> onAcceptor(() -> count(-1, bytesEach)));
      context.fireChannelRead(connection);
    }
  }
}
