// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.spi.environment.OnLane;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection without losing its last response (RFC 9112, 9.6).
 *
 * <p>If data arrives at a closed socket, the connection is reset, and the client loses the unread
 * part of the response. Many clients read only after they have sent their whole request. So this
 * handler shuts the output down, and discards input until the client closes, stops sending or times
 * out.
 */
@OnLane("event loop of the connection")
final class LingeringClose extends ChannelInboundHandlerAdapter {
  static final int SILENT_SECONDS = 1;
  static final int SECONDS_MAX = 30;

  private boolean hasRead;
  private int seconds;

  private LingeringClose() {}

  /** Closes {@code channel} gracefully. All output must already have been written. */
  static void close(Channel channel) {
    if (channel.isActive()) {
      channel.pipeline().addFirst(new LingeringClose());
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Channel channel = context.channel();
    if (!(channel instanceof DuplexChannel socket)) {
      var _ = context.close();
      return;
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    var _ =
        (tls == null ? context.newSucceededFuture() : tls.closeOutbound())
            .addListener(_ -> {
              var _ = socket.isInputShutdown() ? context.close() : socket.shutdownOutput();
            });
    SocketOutput.read(channel, true);
    Future<?> check =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> check(context), SILENT_SECONDS, SILENT_SECONDS, TimeUnit.SECONDS);
    var _ = channel.closeFuture().addListener(_ -> check.cancel(false));
  }

  private void check(ChannelHandlerContext context) {
    seconds += SILENT_SECONDS;
    if (!hasRead || seconds >= SECONDS_MAX) {
      var _ = context.close();
    }
    hasRead = false;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    hasRead = true;
    ReferenceCountUtil.release(bytes);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      var _ = context.close();
    }
  }
}
