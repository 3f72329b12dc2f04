// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.http2.ConnectionMemory;
import io.cairn.http2.Http2Handler;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.tls.TlsIdentity;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslHandler;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response to one request, whole or as a stream, in any version of HTTP.
 *
 * <p>Endpoints run all their code through {@link #guard}, {@link #execute}, {@link #schedule} or
 * {@link #when}. These methods catch exceptions, so the client is always told of a failure. An
 * exception that indicates a bug is also logged.
 */
@OnLane("event loop of the connection")
public final class HttpResponder implements ResponseClient {
  public static final String JSON = "application/json";
  public static final String TEXT = "text/plain; charset=utf-8";

  /** The size of one write. A slow client's progress is recorded after each write. */
  public static final int PIECE_BYTES = 64 * 1024;

  private enum State {
    PENDING,
    STREAMING,
    COMPLETE
  }

  private final Channel channel;
  private final HttpRequest request;
  private final HttpHeaders common;
  private final EventLog log;
  private final List<MemoryCharge> charges = new ArrayList<>(4);
  private ResponseSink sink;
  private State state = State.PENDING;
  private boolean isWebSocket;
  private @Nullable TlsIdentity certificate;

  /** Set by the event loop, and read by the lanes on which a write waits. */
  private final AtomicBoolean abandoned = new AtomicBoolean();

  /**
   * Creates the responder for {@code request}.
   *
   * @param common headers that every response has
   */
  public HttpResponder(
      Channel channel, HttpRequest request, ResponseSink sink, HttpHeaders common, EventLog log) {
    this.channel = channel;
    this.request = request;
    this.sink = sink;
    this.common = common;
    this.log = log;
  }

  /**
   * Logs an exception on a connection. Exceptions that only report a client disconnect are ignored.
   */
  public static void report(EventLog log, Throwable failure) {
    if (!Http2Handler.isOfNetwork(failure)) {
      StringWriter trace = new StringWriter();
      failure.printStackTrace(new PrintWriter(trace));
      log.error("a request failed unexpectedly", field("error", trace.toString()));
    }
  }

  boolean isEncrypted() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** Returns the connection's attributes in the form that gRPC calls expect. */
  public Attributes attributes() {
    return Attributes.newBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
        .set(RequestMetadata.MEMORY, ConnectionMemory.of(channel))
        .set(RequestMetadata.ABANDONED, abandoned::get)
        .build();
  }

  /** Stops the writes of this request that have not been sent. It still gets its response. */
  public void abandon() {
    abandoned.set(true);
  }

  /**
   * Lets the client's certificate identify the caller, unless a foreign web page has caused the
   * request. A browser presents its certificate for any page.
   */
  public void acceptCertificate() {
    certificate = OriginPolicy.isForeign(request) ? null : GatewayServices.identityOf(channel);
  }

  private Caller certified(Caller caller) {
    return certificate == null
        ? caller
        : new Caller(
            caller.token(), certificate.commonName(), caller.requireLeader(), false, caller.call());
  }

  /** Creates the {@code Caller} for a request that is not part of etcd's API. */
  public Caller caller() {
    return certified(GatewayServices.callerOf(GatewayHeaders.metadataOf(request), attributes()));
  }

  /**
   * Creates a {@code Caller} that may read large results. Their memory is reserved until {@code
   * end} completes.
   */
  public Caller caller(GatewayServices services, CompletableFuture<?> end) {
    ResponseMemoryLimiter.Account room = services.responses().open(channel.eventLoop());
    var call =
        new AccountedCall(
            end,
            abandoned::get,
            room,
            ConnectionMemory.of(channel),
            RequestMetadata.remoteAddress(attributes()),
            this::execute);
    call.onEnd(room::end);
    return certified(
        RequestMetadata.caller(RequestMetadata.of(GatewayHeaders.metadataOf(request)), null, call));
  }

  public ByteBufAllocator allocator() {
    return channel.alloc();
  }

  /** The current time of the clock that {@link #schedule} uses. */
  public long nanos() {
    return channel.eventLoop().ticker().nanoTime();
  }

  /**
   * Creates a charge on the connection's memory account. The charge is released when the request
   * ends.
   */
  public MemoryCharge newCharge() {
    MemoryCharge charge = ConnectionMemory.of(channel).newCharge();
    charges.add(charge);
    return charge;
  }

  /** Called when the request has ended. Nothing more is sent. */
  public void release() {
    state = State.COMPLETE;
    charges.forEach(MemoryCharge::close);
  }

  /** Runs {@code action}. If the action throws, the response ends with that error. */
  public void guard(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Runs {@code action} on the event loop later. */
  @OnLane("any")
  public void execute(Runnable action) {
    try {
      channel.eventLoop().execute(() -> guard(action));
    } catch (RejectedExecutionException stopped) {
      // The server has stopped and closed the connection. Ignore the exception, so that it does not
      // fail the calling lane.
    }
  }

  /**
   * Runs {@code action} on the event loop after a delay, unless the returned future is cancelled
   * first.
   */
  @OnLane("any")
  public Future<?> schedule(Runnable action, long delayNanos) {
    return channel.eventLoop().schedule(() -> guard(action), delayNanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Runs {@code respond} on the event loop when {@code result} completes. If {@code result} fails,
   * sends the error instead.
   */
  @OnLane("any")
  public <T extends @Nullable Object> void when(CompletionStage<T> result, Consumer<T> respond) {
    var _ =
        result.whenComplete((value, failure) ->
            execute(failure == null ? () -> respond.accept(value) : () -> fail(failure)));
  }

  private void fail(Throwable failure) {
    Throwable cause = CallEnvironment.causeOf(failure);
    if (cause instanceof ApiError.Failure refusal && state != State.STREAMING) {
      refusal.error().sendText(this);
    } else if (cause instanceof StoreException refusal && state != State.STREAMING) {
      ApiError.of(GatewayServices.statusOf(refusal)).sendText(this);
    } else {
      report(log, new IllegalStateException("cannot serve " + request.method(), cause));
      if (state == State.PENDING) {
        ApiError.INTERNAL.send(this);
      } else {
        cutOff(); // The client must not mistake what it has received for the whole response.
      }
    }
  }

  /**
   * Pauses or resumes reading the request. While reading is paused, flow control blocks the client.
   */
  public void read(boolean on) {
    if (state != State.COMPLETE) {
      sink.read(on);
    }
  }

  /**
   * Whether the client can accept more output. Output that is written while this is false
   * accumulates in memory.
   */
  public boolean isWritable() {
    return state != State.COMPLETE && sink.isWritable();
  }

  /** Whether the client has been sent any part of the response. */
  public boolean hasBegun() {
    return state != State.PENDING;
  }

  /** Whether the whole response has been produced. The client may still be reading it. */
  public boolean isComplete() {
    return state == State.COMPLETE;
  }

  @Override
  public long takenBytes() {
    return sink.takenBytes();
  }

  @Override
  public void cutOff() {
    state = State.COMPLETE;
    sink.cutOff();
  }

  /** Sends a whole response. */
  public void send(HttpResponseStatus status, String contentType, String body) {
    send(status, contentType, body, EmptyHttpHeaders.INSTANCE);
  }

  /** Sends a whole response with additional headers. */
  public void send(HttpResponseStatus status, String contentType, String body, HttpHeaders more) {
    send(status, contentType, body.getBytes(UTF_8), more);
  }

  public void send(HttpResponseStatus status, String contentType, byte[] body, HttpHeaders more) {
    send(status, contentType, Unpooled.wrappedBuffer(body), more);
  }

  public void send(HttpResponseStatus status, String contentType, ByteBuf body, HttpHeaders more) {
    if (state != State.PENDING) {
      return;
    }
    HttpHeaders headers = headers(contentType, more);
    if (!status.equals(HttpResponseStatus.NOT_MODIFIED)
        && !status.equals(HttpResponseStatus.NO_CONTENT)) {
      headers.set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    }
    state = State.COMPLETE;
    sink.send(
        status, headers, request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : body);
  }

  /**
   * Sends an error as one line of plain text, as etcd does. A header forbids browsers to guess
   * another content type.
   */
  public void sendError(HttpResponseStatus status, String text, HttpHeaders more) {
    send(status, TEXT, text + "\n", more.copy().set("X-Content-Type-Options", "nosniff"));
  }

  /** Responds with status 405 and the list of {@code allowed} methods. */
  public void refuseMethod(String allowed) {
    HttpHeaders more = new DefaultHttpHeaders().set("Allow", allowed);
    sendError(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed", more);
  }

  /** Begins a response of unknown length. Does nothing if the response has already begun. */
  public void beginStream(String contentType, HttpHeaders more) {
    if (state == State.PENDING) {
      HttpHeaders headers = headers(contentType, more);
      state = State.STREAMING;
      sink.begin(HttpResponseStatus.OK, headers);
    }
  }

  /**
   * Announces the length of a stream's next message. That message is then written in several
   * pieces.
   */
  public void announce(long messageBytes) {
    sink.announce(messageBytes);
  }

  /** Sends the next bytes of a streaming response. {@code piece} must be a heap buffer. */
  public void write(ByteBuf piece, boolean endsMessage) {
    if (state == State.STREAMING) {
      sink.write(piece, endsMessage);
    }
  }

  public void endStream() {
    if (state == State.STREAMING) {
      state = State.COMPLETE;
      sink.end();
    }
  }

  /**
   * Turns the connection into a WebSocket, which then carries the request's body and the response.
   *
   * @throws ApiError.Failure if the request does not allow the upgrade
   */
  public void openWebSocket(int frameBytesMax) {
    sink = sink.upgrade(request, common, frameBytesMax);
    isWebSocket = true;
  }

  boolean isWebSocket() {
    return isWebSocket;
  }

  private HttpHeaders headers(String contentType, HttpHeaders more) {
    HttpHeaders headers = new DefaultHttpHeaders().add(common).add(more);
    // A cache would keep values on its disk, and could give them to another user.
    if (OriginPolicy.onlyReads(request) && !headers.contains(HttpHeaderNames.CACHE_CONTROL)) {
      headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
    }
    return contentType.isEmpty() ? headers : headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
  }
}
