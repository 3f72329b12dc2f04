// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.GatewayHeaders;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.http2.ConnectionMemory;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.timeout.IdleStateEvent;
import org.jspecify.annotations.Nullable;

/**
 * Carries one call over a WebSocket. Incoming messages are the parts of the request's body. Each
 * message of the response is a text message, and the WebSocket closes after the last one.
 *
 * <p>A silent client is pinged, and disconnected if it does not respond.
 */
@OnLane("event loop of the connection")
final class WebSocketHandler extends SimpleChannelInboundHandler<Object> implements SocketSink {
  private final Channel channel;
  private final Exchange call;
  private final EventLog log;
  private final SocketOutput output;

  /**
   * The pong that replies to the latest ping. It is held back while the client is not reading (RFC
   * 6455, 5.5.3).
   */
  private byte @Nullable [] pendingPong;

  private boolean isPinged;
  private boolean isInMessage;
  private boolean isClosing;

  WebSocketHandler(Channel channel, Exchange call, EventLog log) {
    this.channel = channel;
    this.call = call;
    this.log = log;
    this.output = new SocketOutput(channel);
  }

  /**
   * Sends the response that opens the WebSocket, and replaces the HTTP codec with the WebSocket
   * codec.
   *
   * @throws ApiError.Failure if {@code request} is not a valid handshake
   */
  void accept(HttpRequest request, HttpHeaders headers, int frameBytesMax) {
    WebSocketDecoderConfig config =
        WebSocketDecoderConfig.newBuilder().maxFramePayloadLength(frameBytesMax).build();
    var handshaker =
        new WebSocketServerHandshaker13("/", GatewayHeaders.BEARER, config) {
          @Override
          protected WebSocketFrameDecoder newWebsocketDecoder() {
            return new FrameDecoder(config, ConnectionMemory.of(channel).newCharge());
          }
        };
    FullHttpRequest whole =
        new DefaultFullHttpRequest(
            request.protocolVersion(), HttpMethod.GET, request.uri(), Unpooled.EMPTY_BUFFER);
    whole.headers().set(request.headers());
    try {
      var _ =
          handshaker
              .handshake(channel, whole, headers, channel.newPromise())
              .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    } catch (WebSocketHandshakeException e) {
      throw new ApiError.Failure(ApiError.malformed(String.valueOf(e.getMessage())));
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object message) {
    isPinged = false;
    switch (message) {
      case PingWebSocketFrame ping -> {
        pendingPong = ByteBufUtil.getBytes(ping.content());
        sendPendingPong();
      }
      case CloseWebSocketFrame close -> {
        call.body(Unpooled.EMPTY_BUFFER, true);
        closeWith(close.retain());
      }
      case PongWebSocketFrame _ -> {
        // A pong only shows that the client is alive, so there is nothing to do.
      }
      case WebSocketFrame part -> call.body(part.content(), false);
      default -> {
        // Ignore the rest of the HTTP request that opened the WebSocket.
      }
    }
  }

  private void sendPendingPong() {
    if (pendingPong != null && isWritable()) {
      WebSocketFrame pong = new PongWebSocketFrame(Unpooled.wrappedBuffer(pendingPong));
      pendingPong = null;
      var _ = writeFrame(pong);
      channel.flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    sendPendingPong();
    if (isWritable()) {
      call.writable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      if (isPinged || isClosing) {
        cutOff();
      } else {
        isPinged = true;
        var _ = writeFrame(new PingWebSocketFrame());
        channel.flush();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    call.cancelled();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // The decoder has already reported a protocol violation to the client.
    if (!(cause instanceof CorruptedWebSocketFrameException)) {
      HttpResponder.report(log, cause);
    }
    cutOff();
  }

  @Override
  public void send(HttpResponseStatus status, HttpHeaders headers, ByteBuf body) {
    write(body, true);
    end();
  }

  @Override
  public void begin(HttpResponseStatus status, HttpHeaders headers) {
    // The handshake has already sent the response headers.
  }

  @Override
  public void write(ByteBuf piece, boolean endsMessage) {
    if (isClosing) {
      return;
    }
    if (endsMessage && piece.isReadable() && piece.getByte(piece.writerIndex() - 1) == '\n') {
      piece.writerIndex(piece.writerIndex() - 1);
    }
    WebSocketFrame frame =
        isInMessage
            ? new ContinuationWebSocketFrame(endsMessage, 0, piece)
            : new TextWebSocketFrame(endsMessage, 0, piece);
    isInMessage = !endsMessage;
    var _ = writeFrame(frame);
    channel.flush();
  }

  @Override
  public void end() {
    closeWith(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
  }

  private void closeWith(CloseWebSocketFrame last) {
    if (isClosing) {
      last.release();
      return;
    }
    isClosing = true;
    var _ =
        writeFrame(last)
            .addListener(_ -> {
              LingeringClose.close(channel);
              channel.eventLoop().execute(call::cancelled);
            });
    channel.flush();
  }

  private ChannelFuture writeFrame(WebSocketFrame frame) {
    return output.write(
        channel, frame, frame.content().readableBytes() + ServedRequest.FIELD_BYTES);
  }

  @Override
  public boolean isWritable() {
    return !isClosing && channel.isWritable();
  }

  @Override
  public SocketOutput output() {
    return output;
  }

  /** A frame decoder that charges partly received frames to the connection's memory account. */
  private static final class FrameDecoder extends WebSocket13FrameDecoder {
    private final MemoryCharge charge;

    FrameDecoder(WebSocketDecoderConfig config, MemoryCharge charge) {
      super(config);
      this.charge = charge;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      super.channelRead(context, bytes);
      charge.set(internalBuffer().capacity());
    }
  }
}
