// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.http2.ErrorCode;
import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Carries one plain HTTP request (not gRPC) and its response over an HTTP/2 stream. */
@OnLane("event loop of the connection")
public final class Http2Request implements Http2Stream.Listener, ResponseSink {
  /**
   * The initial flow-control window. The window grows only as the body is read, so little data is
   * buffered for a waiting request.
   */
  private static final int WINDOW_BYTES_MIN = 64 << 10;

  private static final int WINDOW_BYTES_MAX = 1 << 20;

  private static final HeaderBlock NO_TRAILERS = HeaderBlock.of(List.of());
  private static final HeaderBlock CONTINUE =
      HeaderBlock.of(List.of(new HeaderField(":status", "100")));

  /** The headers that are allowed in HTTP/1.1 but forbidden in HTTP/2 (RFC 9113, 8.2.2). */
  private static final Set<String> OF_HTTP1 =
      Set.of("connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade");

  private static final Set<String> PSEUDO_HEADERS =
      Set.of(":method", ":scheme", ":authority", ":path");

  private final Http2Stream stream;
  private final ServedRequest served;

  /**
   * The memory charge for large writes that are still queued. The stream's own charge covers {@link
   * HttpResponder#PIECE_BYTES} bytes of output, so only the excess of each write is charged here.
   */
  private final MemoryCharge unsent;

  /** The content length that the client has announced, or -1 if the length is unknown. */
  private final long contentLength;

  private long receivedBytes;
  private boolean isReading = true;

  private Http2Request(
      Channel channel, Http2Stream stream, HttpRouter router, HttpRequest request) {
    this.stream = stream;
    this.contentLength = HttpUtil.getContentLength(request, -1L);
    this.served = new ServedRequest(channel, router, request, this);
    this.unsent = served.response().newCharge();
  }

  /** Starts serving the request whose headers are {@code fields}. */
  public static void open(
      Channel channel, Http2Stream stream, List<HeaderField> fields, HttpRouter router) {
    HttpRequest request = requestOf(fields);
    if (request == null) {
      stream.reset(ErrorCode.PROTOCOL_ERROR);
      return;
    }
    Http2Request opened = new Http2Request(channel, stream, router, request);
    stream.listen(opened);
    if (HttpUtil.is100ContinueExpected(request)) {
      stream.writeHeaders(CONTINUE);
    }
    opened.served.begin();
  }

  /**
   * Converts HTTP/2 header fields to a request. Returns null if the request is malformed (RFC 9113,
   * 8.1.1).
   */
  static @Nullable HttpRequest requestOf(List<HeaderField> fields) {
    Map<String, String> pseudo = new HashMap<>();
    for (HeaderField field : fields) {
      if (!PSEUDO_HEADERS.contains(field.name())
          || pseudo.putIfAbsent(field.name(), field.value()) != null) {
        break;
      }
    }
    String method = pseudo.get(":method");
    String path = pseudo.getOrDefault(":path", "");
    if (method == null
        || !pseudo.containsKey(":scheme")
        || path.isEmpty()
        || path.chars().anyMatch(next -> next <= ' ')) {
      return null;
    }
    try {
      HttpRequest request =
          new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path);
      for (HeaderField field : fields.subList(pseudo.size(), fields.size())) {
        if (!isRegular(field)) {
          return null;
        }
        request.headers().add(field.name(), field.value());
      }
      String authority = pseudo.get(":authority");
      if (authority != null) {
        request.headers().set(HttpHeaderNames.HOST, authority);
      }
      return HttpUtil.getContentLength(request, 0L) < 0 ? null : request;
    } catch (IllegalArgumentException invalidCharacters) {
      return null;
    }
  }

  /** Whether a field may follow the pseudo-headers (RFC 9113, 8.2 and 8.3). */
  private static boolean isRegular(HeaderField field) {
    String name = field.name();
    return !name.startsWith(":")
        && name.chars().noneMatch(Character::isUpperCase)
        && !OF_HTTP1.contains(name)
        && (!name.equals("te") || field.value().equalsIgnoreCase("trailers"));
  }

  @Override
  public void received(Bytes data, boolean isLast) {
    receivedBytes += data.length();
    if (contentLength >= 0
        && (isLast ? receivedBytes != contentLength : receivedBytes > contentLength)) {
      stream.reset(ErrorCode.PROTOCOL_ERROR);
      return;
    }
    served.body(Unpooled.wrappedBuffer(data.array(), data.offset(), data.length()), isLast);
    refillWindow();
  }

  private void refillWindow() {
    int window = Math.clamp(receivedBytes, WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
    if (isReading && stream.receiveWindow() < window / 2) {
      stream.permit(window);
    }
  }

  /**
   * Notifies the endpoint in a separate task, because this method is called while the connection is
   * writing frames.
   */
  @Override
  public void writable() {
    served.response().execute(served::writable);
  }

  /** Notifies the endpoint in a separate task, to avoid a reentrant call into the endpoint. */
  @Override
  public void closed(boolean isComplete) {
    served.response().execute(isComplete ? served::completed : served::cancelled);
  }

  @Override
  public void send(HttpResponseStatus status, HttpHeaders headers, ByteBuf body) {
    if (body.isReadable()) {
      begin(status, headers);
      write(body, true);
      end();
    } else {
      stream.writeTrailers(blockOf(status, headers));
    }
  }

  @Override
  public void begin(HttpResponseStatus status, HttpHeaders headers) {
    stream.writeHeaders(blockOf(status, headers));
  }

  @Override
  public void write(ByteBuf piece, boolean endsMessage) {
    if (piece.isReadable()) {
      long excess = Math.max(0, piece.readableBytes() - HttpResponder.PIECE_BYTES);
      unsent.add(excess);
      stream.write(piece, _ -> unsent.add(-excess));
    }
  }

  @Override
  public void end() {
    stream.writeTrailers(NO_TRAILERS);
  }

  @Override
  public boolean isWritable() {
    return stream.isWritable();
  }

  @Override
  public void read(boolean on) {
    isReading = on;
    refillWindow();
  }

  @Override
  public long takenBytes() {
    return stream.sentBytes();
  }

  @Override
  public void cutOff() {
    stream.reset(ErrorCode.INTERNAL_ERROR);
  }

  private static HeaderBlock blockOf(HttpResponseStatus status, HttpHeaders headers) {
    List<HeaderField> fields = new ArrayList<>();
    fields.add(new HeaderField(":status", status.codeAsText().toString()));
    for (Map.Entry<String, String> header : headers) {
      fields.add(new HeaderField(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
    }
    return HeaderBlock.of(fields);
  }
}
