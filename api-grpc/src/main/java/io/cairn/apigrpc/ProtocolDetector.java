// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.http2.Http2Handler;
import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the first bytes of a connection whether it uses gRPC or HTTP/1.1.
 *
 * <p>A client of HTTP/2 begins with a fixed preface, whose first word is not a method of HTTP/1.1.
 * The server must not send anything before the protocol is known: gRPC would send its settings at
 * once.
 */
@OnLane("event loop of the connection")
final class ProtocolDetector extends ChannelInboundHandlerAdapter {
  private static final byte[] HTTP2 = {'P', 'R', 'I', ' '};

  private final Function<Channel, List<ChannelHandler>> grpc;
  private final Function<Channel, List<ChannelHandler>> http;
  private ByteBuf first = Unpooled.EMPTY_BUFFER;
  private @Nullable Future<?> timeout;

  /** Replaces itself with the handlers that {@code grpc} or {@code http} make. */
  ProtocolDetector(
      Function<Channel, List<ChannelHandler>> grpc, Function<Channel, List<ChannelHandler>> http) {
    this.grpc = grpc;
    this.http = http;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable close =
        () -> {
          var _ = context.close();
        };
    timeout =
        context.executor().schedule(close, Http2Handler.PREFACE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!Http2Handler.isOfNetwork(cause)) {
      context.fireExceptionCaught(cause); // Not just a probe of the port that has gone.
    }
    var _ = context.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf read = (ByteBuf) message;
    first = first.isReadable() ? Unpooled.wrappedBuffer(first, read) : read;
    if (first.isReadable() && !isPrintable(first.getByte(first.readerIndex()))) {
      var _ = context.close(); // No request of any HTTP version begins like that.
      return;
    }
    int known = Math.min(first.readableBytes(), HTTP2.length);
    for (int i = 0; i < known; i++) {
      if (first.getByte(first.readerIndex() + i) != HTTP2[i]) {
        proceed(context, http.apply(context.channel()));
        return;
      }
    }
    if (known == HTTP2.length) {
      proceed(context, grpc.apply(context.channel()));
    }
  }

  private static boolean isPrintable(byte character) {
    return character > ' ' && character < 0x7f;
  }

  private void proceed(ChannelHandlerContext context, List<ChannelHandler> handlers) {
    ChannelPipeline pipeline = context.pipeline();
    ByteBuf bytes = first;
    first = Unpooled.EMPTY_BUFFER;
    for (ChannelHandler handler : handlers.reversed()) {
      pipeline.addAfter(context.name(), null, handler);
    }
    // From this handler on, not from the head: TLS may precede it.
    context.fireChannelRead(bytes);
    context.fireChannelReadComplete();
    pipeline.remove(this);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (timeout != null) {
      timeout.cancel(false);
    }
    // Not empty only if the connection ended before the protocol was known.
    first.release();
    first = Unpooled.EMPTY_BUFFER;
  }
}
