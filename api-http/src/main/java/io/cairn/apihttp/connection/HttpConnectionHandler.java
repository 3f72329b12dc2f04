// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.http2.ConnectionMemory;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves one HTTP/1.1 connection, a request at a time.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>from</th><th>to</th><th>because</th></tr>
 * <tr><td>idle</td><td>receiving</td><td>the head of a request has arrived</td></tr>
 * <tr><td>receiving</td><td>responding</td><td>its body has ended</td></tr>
 * <tr><td>responding</td><td>idle</td><td>the response has been written</td></tr>
 * <tr><td>receiving</td><td>discarding</td><td>the response has been written before the body
 * ended</td></tr>
 * <tr><td>discarding</td><td>idle</td><td>the body has ended</td></tr>
 * <tr><td>any</td><td>ended</td><td>the last response has been written, a request is malformed, the
 * connection has become a WebSocket, or the client has disconnected</td></tr>
 * </table>
 *
 * <p>Pipelined requests that arrive during a response are queued here, and reading from the socket
 * pauses. A client may close its sending side after its last request, as {@code printf ... | nc}
 * does, and still gets the responses. That looks the same as a client that has given up, so its
 * unsent writes fail, as in etcd.
 */
@OnLane("event loop of the connection")
public final class HttpConnectionHandler extends ChannelDuplexHandler {
  /** How long a connection may be silent between requests, or in the middle of a request. */
  private static final int SILENT_SECONDS_MAX = 300;

  /**
   * The socket's buffer for input; Linux doubles it. HTTP/1.1 has no flow control of its own, so a
   * buffer that grows would take the whole body of each waiting request.
   */
  private static final int RECEIVE_BUFFER_BYTES = 64 << 10;

  private enum State {
    IDLE,
    RECEIVING,
    RESPONDING,
    DISCARDING,
    ENDED
  }

  private record InFlight(ServedRequest request, Http1Response sink) {}

  private final HttpRouter router;
  private final SocketOutput output;

  /** Pipelined input that waits until the current request has been served. */
  private final ArrayDeque<HttpObject> pipelined = new ArrayDeque<>();

  private final MemoryCharge pipelinedCharge;
  private State state = State.IDLE;

  /**
   * The request that is being served; null unless the state is {@code RECEIVING} or {@code
   * RESPONDING}.
   */
  private @Nullable InFlight inFlight;

  /** Whether the client has closed its sending side, which it may do in any state. */
  private boolean isInputClosed;

  private HttpConnectionHandler(Channel channel, HttpRouter router) {
    this.router = router;
    this.output = new SocketOutput(channel);
    this.pipelinedCharge = ConnectionMemory.of(channel).newCharge();
  }

  /** Creates all handlers for an HTTP/1.1 connection, in pipeline order. */
  public static List<ChannelHandler> handlers(Channel channel, HttpRouter router) {
    return List.of(
        new IdleStateHandler(SILENT_SECONDS_MAX, 0, 0),
        new RequestDecoder(ConnectionMemory.of(channel).newCharge()),
        new HttpResponseEncoder(),
        new HttpConnectionHandler(channel, router));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    allowHalfClosure(context, true);
    var _ = context.channel().config().setOption(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
  }

  /**
   * Enables or disables half-close support. If it is disabled, the connection closes as soon as the
   * client closes its sending side.
   */
  private static void allowHalfClosure(ChannelHandlerContext context, boolean allowed) {
    var _ = context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, allowed);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (state == State.ENDED || !(message instanceof HttpObject part)) {
      ReferenceCountUtil.release(message);
    } else if (state == State.RESPONDING) {
      pipelined.add(part);
      pipelinedCharge.add(bytesOf(part));
      SocketOutput.read(context.channel(), false);
    } else {
      take(context, part);
    }
  }

  private static long bytesOf(HttpObject part) {
    return switch (part) {
      case HttpRequest request -> ServedRequest.bytesOf(request);
      case LastHttpContent last ->
          ServedRequest.FIELD_BYTES * (1L + last.trailingHeaders().size())
              + last.content().readableBytes();
      case HttpContent content -> ServedRequest.FIELD_BYTES + content.content().readableBytes();
      default -> 0;
    };
  }

  private void take(ChannelHandlerContext context, HttpObject part) {
    try {
      if (part.decoderResult().isFailure()) {
        refuseUnreadable(context, part);
      } else if (part instanceof HttpRequest request) {
        begin(context, request);
      } else if (part instanceof HttpContent content) {
        boolean last = content instanceof LastHttpContent;
        if (last) {
          state = state == State.RECEIVING ? State.RESPONDING : State.IDLE;
        }
        if (inFlight != null) {
          inFlight.request.body(content.content(), last);
        }
      }
    } finally {
      ReferenceCountUtil.release(part);
    }
  }

  private void begin(ChannelHandlerContext context, HttpRequest request) {
    HttpResponseStatus error = RequestDecoder.errorOf(request);
    if (error != null) {
      refuse(context, error);
      return;
    }
    request.setUri(RequestDecoder.pathOf(request.uri()));
    if (HttpUtil.is100ContinueExpected(request)) {
      var _ =
          context.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    Http1Response sink =
        new Http1Response(
            context,
            output,
            new Progress(context),
            request.protocolVersion(),
            HttpUtil.isKeepAlive(request));
    ServedRequest served = new ServedRequest(context.channel(), router, request, sink);
    inFlight = new InFlight(served, sink);
    state = State.RECEIVING;
    served.begin();
  }

  private void refuseUnreadable(ChannelHandlerContext context, HttpObject part) {
    if (state == State.DISCARDING || (inFlight != null && inFlight.request.response().hasBegun())) {
      closeGracefully(context);
    } else {
      refuse(context, RequestDecoder.errorOfUnreadable(part));
    }
  }

  /**
   * Rejects a request and closes the connection, because the server cannot tell where the next
   * request would start.
   */
  private void refuse(ChannelHandlerContext context, HttpResponseStatus status) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(status.toString(), US_ASCII));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
        .set(HttpHeaderNames.CONTENT_TYPE, HttpResponder.TEXT)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    var _ = context.write(response);
    closeGracefully(context);
  }

  /** Serves the pipelined requests once the current response has been written. */
  private void proceed(ChannelHandlerContext context) {
    InFlight done = inFlight;
    if (done == null) {
      return; // The connection has ended.
    }
    inFlight = null;
    done.request.completed();
    if (!done.sink.isKeptAlive()) {
      closeGracefully(context);
      return;
    }
    state = state == State.RECEIVING ? State.DISCARDING : State.IDLE;
    readOn(context);
    while (!pipelined.isEmpty() && state != State.RESPONDING) {
      HttpObject next = pipelined.remove();
      pipelinedCharge.add(-bytesOf(next));
      readOn(context); // Resume first, because the request may pause reading again.
      take(context, next);
    }
    closeIfAbandoned(context);
  }

  private void readOn(ChannelHandlerContext context) {
    if (pipelined.isEmpty()) {
      SocketOutput.read(context.channel(), true);
    }
  }

  /**
   * Closes the connection if the client has closed its sending side. The connection stays open
   * while a request is being served, unless that request is incomplete or may wait indefinitely.
   */
  private void closeIfAbandoned(ChannelHandlerContext context) {
    if (!isInputClosed || state == State.ENDED) {
      return;
    }
    if (inFlight == null) {
      closeGracefully(context);
    } else if (!inFlight.request.response().isComplete()
        && (state == State.RECEIVING || inFlight.request.awaitsOthers())) {
      output.cutOff();
    } else {
      inFlight.request.response().abandon();
    }
  }

  private void closeGracefully(ChannelHandlerContext context) {
    end();
    ChannelHandlerContext pastEncoder = context.pipeline().context(HttpResponseEncoder.class);
    if (pastEncoder != null) {
      var _ =
          pastEncoder
              .writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener(_ -> LingeringClose.close(context.channel()));
    }
  }

  /** Stops serving requests, and cancels the one in flight. */
  private void end() {
    state = State.ENDED;
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
    pipelinedCharge.close();
    InFlight cancelled = inFlight;
    inFlight = null;
    if (cancelled != null) {
      cancelled.request.cancelled();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (inFlight != null && context.channel().isWritable()) {
      inFlight.request.writable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      isInputClosed = true;
      closeIfAbandoned(context);
    } else if (event instanceof IdleStateEvent && awaitsClient()) {
      output.cutOff();
    }
  }

  /**
   * Whether the idle timeout applies. It does not apply once a streaming response has begun,
   * because the client may then stay silent indefinitely.
   */
  private boolean awaitsClient() {
    return inFlight == null
        || (state == State.RECEIVING && !inFlight.request.response().hasBegun());
  }

  /** Called when the server is stopping. A response in flight is allowed to finish first. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (state == State.IDLE) {
      var _ = context.close(promise);
      return;
    }
    var _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    if (inFlight != null) {
      inFlight.sink.makeLast();
    } else if (state == State.DISCARDING) {
      closeGracefully(context);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    HttpResponder.report(router.log(), cause);
    output.cutOff();
  }

  /** Receives the callbacks from the response that is being sent. */
  private final class Progress implements Http1Response.Owner {
    private final ChannelHandlerContext context;

    Progress(ChannelHandlerContext context) {
      this.context = context;
    }

    /**
     * Schedules the next step as a separate task. The endpoint that wrote the response may still be
     * on the call stack.
     */
    @Override
    public void written() {
      context
          .executor()
          .execute(() -> {
            try {
              proceed(context);
            } catch (RuntimeException | Error e) {
              exceptionCaught(context, e);
            }
          });
    }

    @Override
    public ResponseSink upgrade(HttpRequest request, HttpHeaders headers, int frameBytesMax) {
      ServedRequest served = Objects.requireNonNull(inFlight).request;
      WebSocketHandler socket = new WebSocketHandler(context.channel(), served, router.log());
      socket.accept(request, headers, frameBytesMax);
      inFlight = null;
      end();
      // A WebSocket is closed by a handshake, so half closure is not needed.
      allowHalfClosure(context, false);
      var _ = context.pipeline().replace(HttpConnectionHandler.this, null, socket);
      if (isInputClosed) {
        output.cutOff();
      }
      return socket;
    }
  }
}
