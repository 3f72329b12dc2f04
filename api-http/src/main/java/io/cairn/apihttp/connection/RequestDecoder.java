// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Netty's decoder of HTTP/1.1 requests, extended to charge its buffers to the connection's memory
 * account. This class also validates the request line and headers as etcd does.
 */
@OnLane("event loop of the connection")
final class RequestDecoder extends HttpRequestDecoder {
  /**
   * The maximum total size of a request's headers, which is the same as for gRPC. The limit is high
   * because authentication tokens can be long.
   */
  private static final int HEADER_BYTES_MAX = 64 * 1024;

  /**
   * The maximum length of the request line. The limit is high because the URL may contain a key.
   */
  private static final int LINE_BYTES_MAX = 64 * 1024;

  /**
   * The maximum number of headers in a request. The number is limited because a short header takes
   * forty times as much space in memory as on the wire.
   */
  static final int FIELDS_MAX = 1000;

  private final MemoryCharge charge;

  /**
   * The number of bytes received so far for an incomplete request head or trailer section. {@link
   * #fields} counts the headers received so far.
   */
  private int headBytes;

  private int fields;

  /**
   * The length of the longest request head so far. The decoder's line buffer never shrinks, and is
   * at most twice this long.
   */
  private int headBytesMax;

  RequestDecoder(MemoryCharge charge) {
    // As in etcd, the request line and headers may end with LF instead of CRLF. Chunked bodies are
    // still parsed strictly: if a proxy and this server disagreed on where a chunk ends, request
    // smuggling would be possible.
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setMaxChunkSize(HttpResponder.PIECE_BYTES)
            .setStrictLineParsing(false));
    this.charge = charge;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
    super.channelRead(context, bytes);
    // The connection's fixed memory charge already covers a line buffer of ordinary size. Add a
    // charge only if an unusually long request head has enlarged the buffer. If the buffer were
    // always charged here, the connection would never count as idle.
    int lineBuffer = headBytesMax > MemoryAccount.SPARE_BYTES ? 2 * headBytesMax : 0;
    charge.set(
        (long) internalBuffer().capacity()
            + lineBuffer
            + headBytes
            + (long) fields * ServedRequest.FIELD_BYTES);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    int before = in.readableBytes();
    super.decode(context, in, out);
    headBytes += before - in.readableBytes();
    for (int i = 0; i < out.size(); i++) {
      if (out.get(i) instanceof HttpContent part) {
        headBytes -= part.content().readableBytes();
      }
    }
    // Cap the count, because it can exceed what is actually buffered. A client may send any number
    // of empty lines before a request, and the decoder discards them.
    headBytes = Math.min(headBytes, LINE_BYTES_MAX + HEADER_BYTES_MAX);
    headBytesMax = Math.max(headBytesMax, headBytes);
    if (!out.isEmpty()) {
      headBytes = 0;
      fields = 0;
    }
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++fields > FIELDS_MAX) {
      throw new TooLongHttpHeaderException("more than " + FIELDS_MAX + " headers");
    }
    return super.splitHeaderName(line, start, length);
  }

  /**
   * Returns the HTTP status for rejecting this request, or null if the request is valid. The status
   * matches that of Go's HTTP server, which etcd uses.
   */
  static @Nullable HttpResponseStatus errorOf(HttpRequest request) {
    if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)
        && request.headers().getAll(HttpHeaderNames.HOST).size() != 1) {
      return HttpResponseStatus.BAD_REQUEST;
    }
    String expected = request.headers().get(HttpHeaderNames.EXPECT);
    if (expected != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected)) {
      return HttpResponseStatus.EXPECTATION_FAILED;
    }
    return hasUnknownEncoding(request) ? HttpResponseStatus.NOT_IMPLEMENTED : null;
  }

  /** Returns the status for a part that Netty has rejected. */
  static HttpResponseStatus errorOfUnreadable(HttpObject part) {
    if (part.decoderResult().cause() instanceof TooLongHttpHeaderException) {
      return HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
    }
    return part instanceof HttpRequest request && hasUnknownEncoding(request)
        ? HttpResponseStatus.NOT_IMPLEMENTED
        : HttpResponseStatus.BAD_REQUEST;
  }

  /** All lines count, because a proxy could frame the request by any of them (RFC 9112, 6.3). */
  private static boolean hasUnknownEncoding(HttpRequest request) {
    List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return !encodings.isEmpty()
        && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(String.join(",", encodings));
  }

  /**
   * Extracts the path and query from {@code uri}. A client that is configured to use a proxy sends
   * an absolute URL, with scheme and host.
   */
  static String pathOf(String uri) {
    int scheme = uri.startsWith("http://") || uri.startsWith("https://") ? uri.indexOf("//") : -1;
    if (scheme < 0) {
      return uri;
    }
    int path = uri.indexOf('/', scheme + 2);
    return path < 0 ? "/" : uri.substring(path);
  }
}
