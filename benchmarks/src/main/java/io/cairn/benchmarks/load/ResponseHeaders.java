// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Determines from a header block whether the call has succeeded.
 *
 * <p>The peer must not use a dynamic header table, so each block is self-contained. Nearly all
 * blocks of a connection are either the headers of a response or the trailers of a successful call.
 * These two blocks are recognized by a byte comparison; only other blocks are decoded.
 */
final class ResponseHeaders {
  private static final int KNOWN_MAX = 16;

  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private final List<Known> known = new ArrayList<>();
  private String lastFailure = "";

  /** A cached header block, and whether it reports a successful call. */
  private static final class Known {
    private final byte[] block;
    private final boolean success;

    Known(byte[] block, boolean success) {
      this.block = block;
      this.success = success;
    }
  }

  /** Whether the header block contains the trailers of a successful call. */
  boolean isSuccess(byte[] bytes, int from, int length) throws IOException {
    for (int i = 0; i < known.size(); i++) {
      byte[] block = known.get(i).block;
      if (block.length == length && Arrays.equals(block, 0, length, bytes, from, from + length)) {
        return known.get(i).success;
      }
    }
    Http2Headers headers = decode(bytes, from, length);
    CharSequence status = headers.get("grpc-status");
    boolean success = status != null && status.toString().equals("0");
    if (status != null && !success) {
      CharSequence message = headers.get("grpc-message");
      // The header blocks of failed calls are not cached, so that every failure updates
      // lastFailure.
      lastFailure = "status " + status + (message == null ? "" : ": " + message);
    } else if (known.size() < KNOWN_MAX) {
      known.add(new Known(Arrays.copyOfRange(bytes, from, from + length), success));
    }
    return success;
  }

  /** The error text of the last failed call; empty if there is none. */
  String lastFailure() {
    return lastFailure;
  }

  private Http2Headers decode(byte[] bytes, int from, int length) throws IOException {
    ByteBuf block = Unpooled.wrappedBuffer(bytes, from, length);
    try {
      return decoder.decodeHeaders(1, block);
    } catch (Http2Exception e) {
      throw new IOException("the server sent malformed headers", e);
    }
  }
}
