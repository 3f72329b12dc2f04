// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.BridgedCall;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.grpctls.TlsGate;
import io.cairn.http2.ConnectionMemory;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection that grpc-java serves. This class sees each frame before grpc-java does. It charges
 * open streams and buffered requests to the connection's memory account.
 *
 * <p>The server has a direct executor, so grpc-java starts a call while it reads the headers of the
 * stream. A new call therefore belongs to the stream whose headers are being read.
 */
@OnLane("event loop of the connection")
final class GrpcJavaConnection extends Http2FrameListenerDecorator {
  private static final Attributes.Key<GrpcJavaConnection> KEY = Attributes.Key.create("connection");

  private static final Metadata.Key<String> ENCODING = RequestMetadata.key("grpc-encoding");

  /** A header that grpc-java keeps in memory for the whole call. */
  private static final Metadata.Key<String> ACCEPTED_ENCODINGS =
      RequestMetadata.key("grpc-accept-encoding");

  /** The memory overhead of a stream and its call, excluding headers and messages. */
  private static final int STREAM_BYTES = 3072;

  /** The memory overhead of one buffered frame. */
  private static final int FRAME_BYTES = 128;

  /** A message begins with one byte of flags and four bytes of length. */
  private static final int PREFIX_BYTES = 5;

  private final Channel channel;
  private final GrpcHttp2ConnectionHandler http2;
  private final CallEnvironment environment;
  private final MemoryAccount account;
  private final Http2Connection.PropertyKey stateKey;

  /** The stream whose headers grpc-java is reading. */
  private @Nullable StreamState opening;

  private GrpcJavaConnection(
      Channel channel, GrpcHttp2ConnectionHandler http2, CallEnvironment environment) {
    super(http2.decoder().frameListener());
    this.channel = channel;
    this.http2 = http2;
    this.environment = environment;
    this.account = ConnectionMemory.of(channel);
    this.stateKey = http2.connection().newKey();
  }

  /**
   * Hands a connection to grpc-java, whose handlers go at the end of the pipeline. The connection
   * must already be known to use HTTP/2.
   */
  static void serve(
      Channel channel, GrpcHttp2ConnectionHandler http2, CallEnvironment environment) {
    GrpcJavaConnection connection = new GrpcJavaConnection(channel, http2, environment);
    http2.decoder().frameListener(connection);
    http2
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                StreamState state = stream.getProperty(connection.stateKey);
                if (state != null) {
                  state.charge.close();
                }
              }
            });
    channel
        .pipeline()
        .addLast(
            new GrpcJavaBuffers.Output(connection.account),
            new GrpcJavaBuffers.Input(connection.account),
            http2);
    http2.handleProtocolNegotiationCompleted(
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
            .set(RequestMetadata.ADDRESS, RequestMetadata.format(channel.remoteAddress()))
            .set(RequestMetadata.IDENTITY, TlsGate.identityOf(channel))
            .set(KEY, connection)
            .build(),
        null);
    channel.flush();
  }

  /** Starts {@code call}. The call must belong to a {@code GrpcJavaConnection}. */
  static ServerCall.Listener<Bytes> start(
      ServerCallHandler<Bytes, Reply> handler, ServerCall<Bytes, Reply> call, Metadata headers) {
    GrpcJavaConnection connection = Objects.requireNonNull(call.getAttributes().get(KEY));
    return Objects.requireNonNull(connection.opening).start(handler, call, headers);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    Http2Stream stream = http2.connection().stream(id);
    if (stream.getProperty(stateKey) != null) {
      throw Http2Exception.connectionError(
          Http2Error.PROTOCOL_ERROR, "requests must not have trailers");
    }
    opening = new StreamState(stream, length(headers.path()) + length(headers.authority()));
    stream.setProperty(stateKey, opening);
    try {
      super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
    } finally {
      opening = null;
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    StreamState state = stateOf(id);
    if (state == null || !state.admits(data)) {
      return data.readableBytes() + padding;
    }
    // Copy the bytes, because a small slice would keep the whole read buffer in memory.
    ByteBuf copy = Unpooled.copiedBuffer(data);
    try {
      return super.onDataRead(context, id, copy, padding, isLast);
    } finally {
      copy.release();
    }
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment)
      throws Http2Exception {
    StreamState state = stateOf(id);
    if (state != null) {
      state.grantedBytes += increment;
    }
    super.onWindowUpdateRead(context, id, increment);
  }

  private @Nullable StreamState stateOf(int id) {
    Http2Stream stream = http2.connection().stream(id);
    return stream == null ? null : stream.getProperty(stateKey);
  }

  private static long length(@Nullable CharSequence header) {
    return header == null ? 0 : header.length();
  }

  /**
   * Tracks the memory of one stream from the arrival of its headers until both sides have closed
   * the stream.
   */
  private final class StreamState {
    private final Http2Stream stream;
    private final MemoryCharge charge = account.newCharge();
    private final boolean isAdmitted;

    /** The call on this stream; null if the call was refused before it reached a service. */
    private @Nullable Call call;

    private long fixedBytes;
    private long bufferedBytes;
    private long bufferedFrames;
    private long grantedBytes;
    private boolean isCompressed;
    private boolean hasData;
    private boolean isLoginRequested;

    StreamState(Http2Stream stream, long headerBytes) {
      this.stream = stream;
      this.fixedBytes = STREAM_BYTES + 2 * headerBytes;
      this.isAdmitted = charge.trySet(fixedBytes);
      charge.set(fixedBytes); // A refused stream stays open until its client closes it.
    }

    ServerCall.Listener<Bytes> start(
        ServerCallHandler<Bytes, Reply> handler, ServerCall<Bytes, Reply> begun, Metadata headers) {
      fixedBytes += length(headers.get(ACCEPTED_ENCODINGS));
      if (!isAdmitted) {
        charge.set(fixedBytes);
        begun.close(StatusMapping.of(new Reason.ClientMemoryExhausted()), new Metadata());
        return new ServerCall.Listener<>() {};
      }
      isCompressed = "gzip".equals(headers.get(ENCODING));
      Call started = new Call(begun);
      call = started;
      var listener = started.start(handler, headers, environment, Runnable::run);
      EventLoopCall service = started.service();
      fixedBytes += service == null ? 0 : length(service.caller.token());
      charge.set(fixedBytes);
      return listener;
    }

    /**
     * Charges a frame to the connection's memory account. Returns false if the call has ended and
     * the frame is not needed.
     */
    boolean admits(ByteBuf data) {
      EventLoopCall service = call == null ? null : call.service();
      if (service == null || service.isClosed()) {
        return false;
      }
      // Check the message size here, because clients expect etcd's status for an oversized message.
      // grpc-java would reset the stream instead.
      long length =
          !hasData && data.readableBytes() >= PREFIX_BYTES
              ? data.getUnsignedInt(data.readerIndex() + 1)
              : 0;
      hasData = true;
      bufferedBytes += data.readableBytes();
      bufferedFrames++;
      if (length > environment.messageBytesMax()) {
        service.close(StatusMapping.messageTooLarge(length, environment.messageBytesMax()));
      } else if (!charge.trySet(heldBytes())) {
        service.close(StatusMapping.of(new Reason.ClientMemoryExhausted()));
      } else if (!isLoginRequested
          && Math.max(length, bufferedBytes - PREFIX_BYTES) > RequestMemoryLimiter.SMALL_BYTES) {
        isLoginRequested = true;
        service.requireLogin(() -> {});
      }
      return !service.isClosed();
    }

    private long heldBytes() {
      return fixedBytes + bufferedBytes + FRAME_BYTES * bufferedFrames;
    }

    private final class Call extends BridgedCall implements ResponseClient {
      Call(ServerCall<Bytes, Reply> call) {
        super(call, account);
      }

      @Override
      public void onRequest(Bytes message) {
        EventLoopCall service = service();
        if (isCompressed && message.length() > environment.messageBytesMax() && service != null) {
          service.close(StatusMapping.inflatedMessageTooLarge(environment.messageBytesMax()));
        }
        if (stream.state() != Http2Stream.State.CLOSED) {
          // Charge only for the bytes that grpc-java has not consumed yet. The bytes that it has
          // consumed were part of this request or of earlier requests.
          bufferedBytes = http2.decoder().flowController().unconsumedBytes(stream);
          bufferedFrames = Math.min(bufferedFrames, bufferedBytes);
          charge.set(heldBytes());
        }
      }

      @Override
      public long takenBytes() {
        return grantedBytes - http2.encoder().flowController().windowSize(stream);
      }

      /** Resets the stream. The queued writes then fail, and grpc-java cancels the call. */
      @Override
      public void cutOff() {
        ChannelHandlerContext context = channel.pipeline().context(http2);
        if (context != null) {
          long code = Http2Error.ENHANCE_YOUR_CALM.code();
          var _ = http2.resetStream(context, stream.id(), code, context.newPromise());
          channel.flush();
        }
      }
    }
  }
}
