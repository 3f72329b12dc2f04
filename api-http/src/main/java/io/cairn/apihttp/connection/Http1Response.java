// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

/**
 * Sends one response over HTTP/1.1.
 *
 * <p>Each message of a stream is one chunk, because clients such as etcd3gw parse chunk by chunk.
 * The chunks bypass Netty's encoder, which would need each chunk in a single buffer. The encoder
 * writes only the head and the end of a response.
 */
@OnLane("event loop of the connection")
final class Http1Response implements SocketSink {
  /** The connection that the response belongs to. */
  interface Owner {
    /** Called when the operating system has accepted the whole response. */
    void written();

    /** Hands the connection over to a WebSocket, and returns its sink. */
    ResponseSink upgrade(HttpRequest request, HttpHeaders headers, int frameBytesMax);
  }

  private final ChannelHandlerContext context;
  private final SocketOutput output;
  private final Owner owner;

  /**
   * Whether the client supports chunked encoding. For an HTTP/1.0 client, closing the connection
   * marks the end of the response.
   */
  private final boolean knowsChunks;

  private final HttpVersion version;
  private boolean keepAlive;

  /** Whether a chunk is open: its length has been written, but not all of its content. */
  private boolean isInChunk;

  Http1Response(
      ChannelHandlerContext context,
      SocketOutput output,
      Owner owner,
      HttpVersion version,
      boolean keepAlive) {
    this.context = context;
    this.output = output;
    this.owner = owner;
    this.version = version;
    this.knowsChunks = !version.equals(HttpVersion.HTTP_1_0);
    this.keepAlive = keepAlive;
  }

  /** Whether another request may follow on the connection. */
  boolean isKeptAlive() {
    return keepAlive;
  }

  /** Makes this the last response of the connection. */
  void makeLast() {
    keepAlive = false;
  }

  @Override
  public void send(HttpResponseStatus status, HttpHeaders headers, ByteBuf body) {
    if (body.readableBytes() > HttpResponder.PIECE_BYTES) {
      writeHead(status, headers);
      writeContent(body);
      end();
      return;
    }
    HttpUtil.setKeepAlive(headers, version, keepAlive);
    finish(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, status, body, headers, EmptyHttpHeaders.INSTANCE),
        body.readableBytes());
  }

  @Override
  public void begin(HttpResponseStatus status, HttpHeaders headers) {
    if (knowsChunks) {
      headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    } else {
      makeLast();
    }
    writeHead(status, headers);
  }

  @Override
  public void announce(long messageBytes) {
    isInChunk = true;
    writeFraming(Long.toHexString(messageBytes) + "\r\n");
  }

  @Override
  public void write(ByteBuf piece, boolean endsMessage) {
    boolean endsChunk = endsMessage || !isInChunk;
    if (!isInChunk) {
      if (!piece.isReadable()) {
        return; // An empty chunk would end the response.
      }
      announce(piece.readableBytes());
    }
    writeContent(piece);
    if (endsChunk) {
      isInChunk = false;
      writeFraming("\r\n");
    }
    context.flush();
  }

  @Override
  public void end() {
    finish(LastHttpContent.EMPTY_LAST_CONTENT, 0);
  }

  @Override
  public boolean isWritable() {
    return context.channel().isWritable();
  }

  @Override
  public ResponseSink upgrade(HttpRequest request, HttpHeaders headers, int frameBytesMax) {
    return owner.upgrade(request, headers, frameBytesMax);
  }

  @Override
  public SocketOutput output() {
    return output;
  }

  private void writeHead(HttpResponseStatus status, HttpHeaders headers) {
    HttpUtil.setKeepAlive(headers, version, keepAlive);
    var _ =
        output.write(context, new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers), 0);
  }

  private void writeFraming(String text) {
    if (knowsChunks) {
      writeContent(Unpooled.wrappedBuffer(text.getBytes(US_ASCII)));
    }
  }

  private void writeContent(ByteBuf content) {
    // The encoder's context is null once the connection has closed.
    ChannelHandlerContext pastEncoder = context.pipeline().context(HttpResponseEncoder.class);
    while (pastEncoder != null && content.isReadable()) {
      int bytes = Math.min(HttpResponder.PIECE_BYTES, content.readableBytes());
      var _ = output.write(pastEncoder, content.readRetainedSlice(bytes), bytes);
    }
    content.release();
  }

  private void finish(Object last, int bytes) {
    var _ =
        output
            .write(context, last, bytes)
            .addListener(written -> {
              if (written.isSuccess()) {
                owner.written();
              }
            });
    context.flush();
  }
}
