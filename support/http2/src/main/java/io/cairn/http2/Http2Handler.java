// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Speaks HTTP/2 on a connected channel, as the last handler of its pipeline.
 *
 * <p>When a server closes the channel, open streams are allowed to finish. When a client closes the
 * channel, it sends only the output that can be written immediately.
 */
@OnLane("event loop of the connection")
public final class Http2Handler extends ChannelDuplexHandler {
  /**
   * How long a new connection waits for the peer's first bytes. It then waits equally long for the
   * peer's HTTP/2 settings.
   */
  public static final long PREFACE_SECONDS_MAX = 120;

  /**
   * The allocator for HTTP/2 channels: two arenas with chunks of 2 MiB. Netty's default allocator
   * uses more memory on machines with more processors.
   */
  public static final ByteBufAllocator ALLOCATOR =
      new PooledByteBufAllocator(
          true,
          2,
          2,
          8192,
          8,
          PooledByteBufAllocator.defaultSmallCacheSize(),
          PooledByteBufAllocator.defaultNormalCacheSize(),
          false);

  private final Http2Options options;
  private final Endpoint endpoint;
  private @Nullable Http2Connection connection;

  /** Creates a handler for one channel. */
  public Http2Handler(Http2Options options, Endpoint endpoint) {
    this.options = options;
    this.endpoint = endpoint;
  }

  /**
   * Returns whether {@code cause} is a socket error or a broken TLS record. Such errors usually
   * mean that the peer has disconnected.
   */
  public static boolean isOfNetwork(Throwable cause) {
    return cause instanceof IOException
        || (cause instanceof DecoderException && cause.getCause() instanceof IOException);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connection = new Http2Connection(context, options, endpoint);
    connection.start();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    connection().read((ByteBuf) bytes);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    connection().flush();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    var _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    connection().drain();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    connection().closed("the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (isOfNetwork(cause)) {
      connection().closed(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
      var _ = context.close();
    } else {
      connection().fail(cause);
    }
  }

  private Http2Connection connection() {
    return Objects.requireNonNull(connection);
  }
}
