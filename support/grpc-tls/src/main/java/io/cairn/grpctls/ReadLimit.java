// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;

/**
 * Stops reading from a socket after {@link #BYTES_MAX} bytes, until this handler is removed from
 * the pipeline. Otherwise Netty's TLS handler would buffer unlimited input while a slow step of a
 * handshake is pending.
 */
final class ReadLimit extends ChannelDuplexHandler {
  /**
   * The number of bytes after which reading stops. It is enough for the handshake and a short
   * request. The last read may exceed the limit.
   */
  static final int BYTES_MAX = 16 << 10;

  private long bytes;
  private boolean hasStoppedAutoRead;
  private boolean hasDeferredRead;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    bytes += ((ByteBuf) message).readableBytes();
    if (bytes >= BYTES_MAX && context.channel().config().isAutoRead()) {
      hasStoppedAutoRead = true;
      var _ = context.channel().config().setAutoRead(false);
    }
    context.fireChannelRead(message);
  }

  /**
   * Intercepts read requests, because the TLS handler asks for more input even when automatic
   * reading is off.
   */
  @Override
  public void read(ChannelHandlerContext context) {
    if (bytes < BYTES_MAX) {
      context.read();
    } else {
      hasDeferredRead = true;
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (hasStoppedAutoRead) {
      var _ = context.channel().config().setAutoRead(true);
    }
    if (hasDeferredRead) {
      context.read();
    }
  }
}
