// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.tls.TlsEngines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/**
 * A channel handler that waits for the TLS handshake to succeed or fail. It adds the TLS handler to
 * the pipeline, just ahead of its own position.
 */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
  /** etcd's handshake timeout, on both sides of a connection. */
  static final long SECONDS_MAX = 10;

  /**
   * The timeout for the whole handshake. Unlike {@link #SECONDS_MAX}, it also counts the time that
   * this member spends in {@link HandshakeSteps}.
   */
  private static final long TOTAL_SECONDS_MAX = 60;

  private final TlsEngines engines;
  private final HandshakeSteps steps;
  private final SslHandler tls;
  private final ChannelHandler next;
  private final Outcome outcome;
  private boolean isOver;

  /** Receives the result of a handshake once, on the event loop of the connection. */
  interface Outcome {
    /** Called when the handshake succeeded; the next handler takes over. */
    void succeeded(Channel connection);

    /** Called when the handshake failed; the callee closes the connection. */
    void failed(ChannelHandlerContext connection, Throwable cause);
  }

  /**
   * Creates the handshake handler for {@code engine}, which must come from {@code engines}.
   *
   * @param steps runs the slow steps of the handshake
   * @param next replaces this handler when the handshake has succeeded
   */
  TlsHandshake(
      TlsEngines engines,
      SSLEngine engine,
      HandshakeSteps steps,
      ChannelHandler next,
      Outcome outcome) {
    this.engines = engines;
    this.steps = steps;
    this.tls = new SslHandler(engine, steps);
    this.next = next;
    this.outcome = outcome;
    tls.setHandshakeTimeout(TOTAL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addBefore(context.name(), null, steps).addBefore(context.name(), null, tls);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    switch (event) {
      case SslHandshakeCompletionEvent completion when completion.isSuccess() -> finish(context);
      case SslHandshakeCompletionEvent completion -> fail(context, completion.cause());
      default -> context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(context, cause);
  }

  private void finish(ChannelHandlerContext context) {
    // Identifying the remote side fails if its certificate cannot be read, so do this before
    // reporting success.
    engines
        .identify(tls.engine().getSession())
        .ifPresent(context.channel().attr(TlsGate.IDENTITY)::set);
    isOver = true;
    steps.succeeded();
    outcome.succeeded(context.channel());
    context.pipeline().replace(this, null, next);
    Channel connection = context.channel();
    Runnable forget =
        engines.whenRevoked(
            tls.engine().getSession(),
            () -> connection.eventLoop().execute(() -> Eviction.closeAtOnce(connection)));
    var _ = connection.closeFuture().addListener(closed -> forget.run());
  }

  private void fail(ChannelHandlerContext context, Throwable cause) {
    if (!isOver) {
      isOver = true;
      outcome.failed(context, cause);
    }
  }
}
