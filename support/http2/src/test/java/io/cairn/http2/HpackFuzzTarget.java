// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The input is the header blocks of one connection, each with a one-byte length prefix. Cairn's
 * decoder must agree with Netty's on every block, until either decoder refuses a block.
 */
final class HpackFuzzTarget {
  private HpackFuzzTarget() {}

  static List<byte[]> seeds() throws Http2Exception {
    ByteBuf blocks = Unpooled.buffer();
    try (var encoder = new DefaultHttp2HeadersEncoder((_, _) -> false, true, 64, 0)) {
      for (int tableBytes : new int[] {4096, 4096, 100, 0}) {
        encoder.maxHeaderTableSize(tableBytes);
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(
            1, new DefaultHttp2Headers().path("/etcdserverpb.KV/Put").add("token", "a.b"), block);
        blocks.writeByte(block.readableBytes()).writeBytes(block);
      }
    }
    return List.of(ByteBufUtil.getBytes(blocks));
  }

  static void check(byte[] input) {
    HpackDecoder ours = new HpackDecoder();
    NettyDecoder netty = new NettyDecoder();
    for (int at = 0; at < input.length; ) {
      int from = at + 1;
      at = Math.min(input.length, from + Byte.toUnsignedInt(input[at]));
      List<HeaderField> expected = netty.decode(input, from, at);
      List<HeaderField> actual;
      try {
        actual = ours.decode(input, from, at);
      } catch (ProtocolViolation e) {
        assertThat(e.code).isEqualTo(ErrorCode.COMPRESSION_ERROR);
        assertThat(expected).as("Netty's result where ours is %s", e.getMessage()).isNull();
        return;
      }
      if (actual == null) {
        return; // The list exceeds the limit.
      }
      assertThat(actual).isEqualTo(expected);
    }
  }

  /**
   * Collects the fields in wire order; Netty's own collection moves pseudo-headers to the front.
   */
  private static final class NettyDecoder extends DefaultHttp2HeadersDecoder {
    private List<HeaderField> fields = List.of();

    NettyDecoder() {
      super(false, false, HpackDecoder.LIST_BYTES_MAX);
    }

    /** Returns null if Netty refuses the block. */
    @Nullable List<HeaderField> decode(byte[] input, int from, int to) {
      fields = new ArrayList<>();
      try {
        decodeHeaders(1, Unpooled.wrappedBuffer(input, from, to - from));
        return fields;
      } catch (Http2Exception e) {
        return null;
      }
    }

    @Override
    protected Http2Headers newHeaders() {
      return new DefaultHttp2Headers(false) {
        @Override
        public Http2Headers add(CharSequence name, CharSequence value) {
          fields.add(new HeaderField(name.toString(), value.toString()));
          return this;
        }
      };
    }
  }
}
