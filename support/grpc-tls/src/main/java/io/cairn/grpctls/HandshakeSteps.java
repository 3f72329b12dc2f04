// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the slow steps of one handshake on other threads, and delays the end-of-input event
 * meanwhile. This handler precedes the TLS handler in the pipeline.
 *
 * <p>With TLS 1.3 a client can send its request and close its sending side while the server is
 * still verifying the client's certificate. At that point the pipeline has no handler for
 * half-closed connections yet. Without the delay, the end-of-input event would close the connection
 * before the request was decrypted.
 *
 * <p>The remote side has {@link TlsHandshake#SECONDS_MAX} for its part of the handshake. The time
 * that steps spend queued or running is not counted. Otherwise a burst of clients would time out
 * because of this member's own queue, and the work already done for them would be lost.
 *
 * <p><b>Threads.</b> The event loop of the connection.
 */
final class HandshakeSteps extends ChannelInboundHandlerAdapter implements Executor {
  private final HandshakeThreads threads;
  private final MemoryCharge memory;
  private @Nullable ChannelHandlerContext context;
  private @Nullable PausableTimeout timeout;
  private int running;
  private boolean hasSucceeded;
  private boolean hasInputEnded;

  /**
   * Creates a handler that charges received bytes to {@code memory}. The charge is released when
   * the handshake succeeds.
   */
  HandshakeSteps(HandshakeThreads threads, MemoryCharge memory) {
    this.memory = memory;
    this.threads = threads;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    String message = "handshake timed out after " + TlsHandshake.SECONDS_MAX + " s";
    timeout =
        new PausableTimeout(
            added.executor(),
            TimeUnit.SECONDS.toNanos(TlsHandshake.SECONDS_MAX),
            () -> added.fireExceptionCaught(new SslHandshakeTimeoutException(message)));
    timeout.resume();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext removed) {
    timeout().pause();
  }

  @Override
  public void execute(Runnable step) {
    ChannelHandlerContext connection = context();
    boolean isOfFirstHandshake = !hasSucceeded;
    if (isOfFirstHandshake) {
      running++;
      timeout().pause();
      allowHalfClosure(true);
    }
    ReadLimit limit = new ReadLimit();
    connection.pipeline().addFirst(limit);
    Runnable afterwards =
        () -> {
          if (connection.pipeline().context(limit) != null) {
            connection.pipeline().remove(limit);
          }
          if (isOfFirstHandshake) {
            ended();
          }
        };
    threads.execute(
        connection.channel(),
        () -> {
          step.run(); // The step reports failures and queues the rest of the handshake.
          try {
            connection.executor().execute(afterwards);
          } catch (RejectedExecutionException stopped) {
            // The event loop has shut down and closed its connections, so there is nothing to do.
          }
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext connection, Object message) {
    if (!hasSucceeded) {
      memory.add(((ByteBuf) message).readableBytes());
    }
    connection.fireChannelRead(message);
  }

  /**
   * Called when the handshake has succeeded. From then on, the handlers further down the pipeline
   * decide whether a half-closed connection stays open.
   */
  void succeeded() {
    hasSucceeded = true;
    timeout().pause();
    memory.close();
    allowHalfClosure(false);
    if (running == 0) {
      context().pipeline().remove(this);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext connection, Object event) {
    if (event instanceof ChannelInputShutdownEvent && running > 0) {
      hasInputEnded = true;
    } else {
      connection.fireUserEventTriggered(event);
    }
  }

  private void ended() {
    ChannelHandlerContext connection = context();
    if (--running > 0 || !connection.channel().isOpen()) {
      return;
    }
    if (!hasSucceeded) {
      timeout().resume();
      allowHalfClosure(false);
    }
    if (hasInputEnded) {
      Boolean isAllowed = connection.channel().config().getOption(ChannelOption.ALLOW_HALF_CLOSURE);
      if (Boolean.TRUE.equals(isAllowed)) {
        connection.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
      } else {
        var _ = connection.close();
      }
    } else if (hasSucceeded) {
      connection.pipeline().remove(this);
    }
  }

  private void allowHalfClosure(boolean isAllowed) {
    var _ = context().channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, isAllowed);
  }

  private PausableTimeout timeout() {
    return Objects.requireNonNull(timeout, "not in a pipeline");
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(context, "not in a pipeline");
  }
}
