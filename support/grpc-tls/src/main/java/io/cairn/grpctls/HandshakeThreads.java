// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for the slow steps of handshakes: signatures and name look-ups.
 *
 * <p>Each kind of connection has its own threads, so that slow DNS look-ups for members do not
 * delay clients. There are only a few threads, so that processors remain free for requests when all
 * clients reconnect at once. The threads exit when they are idle.
 *
 * <p><b>Bound.</b> A queued step is withdrawn when its connection closes. So the queue holds at
 * most one step per open connection, and nothing is signed for a client that has given up.
 */
@ThreadSafe
final class HandshakeThreads {
  private static final long IDLE_SECONDS = 30;

  /**
   * The minimum number of threads. On a two-processor machine that is busy with writes, a single
   * thread would get too little CPU time.
   */
  private static final int THREADS_MIN = 2;

  private final HandshakeQueue queue = new HandshakeQueue(Ticker.systemTicker());
  private final Executor threads;

  /**
   * Creates a pool of threads named {@code tls-<kind>}. The pool has half as many threads as there
   * are processors, but at least two.
   */
  HandshakeThreads(String kind) {
    this(kind, Math.max(THREADS_MIN, Runtime.getRuntime().availableProcessors() / 2));
  }

  HandshakeThreads(String kind, int count) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            queue,
            task -> Thread.ofPlatform().name("tls-" + kind).daemon().unstarted(task));
    executor.allowCoreThreadTimeOut(true);
    this.threads = executor;
  }

  /**
   * Runs {@code step}, unless {@code connection} closes before a thread is free. Must be called on
   * the connection's event loop.
   */
  void execute(Channel connection, Runnable step) {
    var task = new Task(connection, step);
    var _ = connection.closeFuture().addListener(task);
    if (connection.isOpen()) {
      threads.execute(task);
    }
  }

  private final class Task implements Runnable, ChannelFutureListener {
    private final Channel connection;
    private final Runnable step;

    Task(Channel connection, Runnable step) {
      this.connection = connection;
      this.step = step;
    }

    @Override
    public void run() {
      var _ = connection.closeFuture().removeListener(this);
      step.run();
    }

    @Override
    public void operationComplete(ChannelFuture closed) {
      queue.withdraw(this);
    }
  }
}
