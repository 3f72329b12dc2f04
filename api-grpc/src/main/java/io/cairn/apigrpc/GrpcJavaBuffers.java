// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.List;

/**
 * The handlers between the socket and grpc-java. They charge buffers to the connection's memory
 * account.
 */
final class GrpcJavaBuffers {
  private GrpcJavaBuffers() {}

  /**
   * Buffers incomplete frames and header blocks, and charges their memory to the connection.
   * Netty's decoder would otherwise buffer them internally, where the memory cannot be counted.
   */
  @OnLane("event loop of the connection")
  static final class Input extends ByteToMessageDecoder {
    private static final int PREFACE_BYTES = 24;
    private static final int HEADER_BLOCK_BYTES_MAX = 128 << 10;

    private final MemoryAccount account;
    private final MemoryCharge charge;
    private int prefaceBytesLeft = PREFACE_BYTES;

    /** The total size of the frames received so far for an incomplete header block. */
    private int blockBytes;

    private boolean isBroken;

    Input(MemoryAccount account) {
      this.account = account;
      this.charge = account.newCharge();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      super.channelRead(context, bytes);
      charge.set(actualReadableBytes() == 0 ? 0 : internalBuffer().capacity());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (isBroken || account.isEvicted()) {
        in.skipBytes(in.readableBytes());
      } else if (prefaceBytesLeft > 0) {
        int count = Math.min(prefaceBytesLeft, in.readableBytes());
        prefaceBytesLeft -= count;
        out.add(in.readRetainedSlice(count));
      } else {
        decodeFrames(context, in, out);
      }
    }

    private void decodeFrames(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      while (in.readableBytes() >= blockBytes + Http2CodecUtil.FRAME_HEADER_LENGTH) {
        int frame = in.readerIndex() + blockBytes;
        int payloadBytes = in.getUnsignedMedium(frame);
        int end = blockBytes + Http2CodecUtil.FRAME_HEADER_LENGTH + payloadBytes;
        if (payloadBytes > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE || end > HEADER_BLOCK_BYTES_MAX) {
          isBroken = true;
          var _ = context.close();
          return;
        }
        if (in.readableBytes() < end) {
          return;
        }
        if (!isContinued(in.getByte(frame + 3), in.getByte(frame + 4))) {
          blockBytes = 0;
          out.add(in.readRetainedSlice(end));
          return;
        }
        blockBytes = end;
      }
    }

    private static boolean isContinued(byte type, byte flags) {
      return (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION)
          && (flags & Http2Flags.END_HEADERS) == 0;
    }
  }

  /**
   * Charges outgoing frames to the connection's memory account until they have been written to the
   * socket.
   */
  @OnLane("event loop of the connection")
  static final class Output extends ChannelOutboundHandlerAdapter {
    /** The memory overhead of one write: its buffer object, promise and queue entry. */
    private static final int WRITE_BYTES = 256;

    private final MemoryCharge charge;

    Output(MemoryAccount account) {
      this.charge = account.newCharge();
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
      long size = WRITE_BYTES + (bytes instanceof ByteBuf buffer ? buffer.readableBytes() : 0L);
      charge.add(size);
      var _ = context.write(bytes, promise.unvoid()).addListener(_ -> charge.add(-size));
    }
  }
}
