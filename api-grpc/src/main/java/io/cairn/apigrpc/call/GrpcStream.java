// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.http2.ErrorCode;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.http2.grpc.MessageBuffer;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries one call over an HTTP/2 stream. The services send no metadata of their own.
 *
 * <p>A very large message is produced in parts, so it cannot use {@link #sendMessage}. Its parts
 * are written directly to {@link #http2}, between the headers and the trailers.
 */
@OnLane("event loop of the connection")
public final class GrpcStream extends ServerCall<Bytes, Reply>
    implements Http2Stream.Listener, ResponseClient, CallDeadlines.Timed {
  private final Http2Stream stream;
  private final ServerMethodDefinition<Bytes, Reply> method;
  private final Attributes attributes;
  private final RequestHeaders headers;

  // The call on this stream. This field and {@code requests} are null while the call is being
  // created. They stay null if the call is refused during creation.
  private @Nullable EventLoopCall call;
  private @Nullable RequestReader requests;

  private CallDeadlines.@Nullable Entry deadline;
  private int requestedAtStart;
  private boolean areHeadersSent;
  private boolean isClosed;
  private boolean isCancelled;

  public GrpcStream(
      Http2Stream stream,
      ServerMethodDefinition<Bytes, Reply> method,
      Attributes attributes,
      RequestHeaders headers) {
    this.stream = stream;
    this.method = method;
    this.attributes = attributes;
    this.headers = headers;
  }

  /** Starts the gRPC call on this stream. */
  public void start(CallDeadlines deadlines) {
    stream.listen(this);
    Listener<Bytes> begun = method.getServerCallHandler().startCall(this, new Metadata());
    if (isClosed) {
      begun.onComplete();
      return;
    }
    call = (EventLoopCall) begun;
    requests = new RequestReader(stream, call, headers.isGzip(), requestedAtStart);
    if (headers.hasTimeout()) {
      deadline = deadlines.add(headers.timeoutNanos(), this::expire);
    }
  }

  /**
   * nginx takes a reset before the response for a failed member, and then refuses other clients.
   */
  private void expire() {
    if (areHeadersSent) {
      stream.reset(ErrorCode.CANCEL);
    } else {
      isCancelled = true;
      stream.writeTrailers(
          GrpcHeaders.trailersOnly(StatusMapping.of(new Reason.DeadlineExceeded())));
    }
  }

  RequestHeaders headers() {
    return headers;
  }

  public Http2Stream http2() {
    return stream;
  }

  @Override
  public long remainingNanos() {
    return deadline == null ? Long.MAX_VALUE : deadline.remainingNanos();
  }

  @Override
  public void received(Bytes data, boolean isLast) {
    Objects.requireNonNull(requests).received(data, isLast);
  }

  @Override
  public void writable() {
    Objects.requireNonNull(call).onReady();
  }

  @Override
  public void closed(boolean isComplete) {
    isClosed = true;
    isCancelled |= !isComplete;
    if (deadline != null) {
      deadline.remove();
    }
    if (call == null || requests == null) {
      return;
    }
    requests.close();
    if (isCancelled) {
      call.onCancel();
    } else {
      call.onComplete();
    }
  }

  @Override
  public void request(int count) {
    if (requests == null) {
      requestedAtStart += count;
    } else {
      requests.request(count);
    }
  }

  @Override
  public void sendHeaders(Metadata none) {
    stream.writeHeaders(GrpcHeaders.RESPONSE);
    areHeadersSent = true;
  }

  @Override
  public void sendMessage(Reply message) {
    MessageBuffer.send(stream, Math.toIntExact(message.size()), message::writeTo);
  }

  @Override
  public void close(Status status, Metadata none) {
    if (requests != null) {
      requests.close(); // The trailers may have to wait for the client.
    }
    if (areHeadersSent) {
      stream.writeTrailers(status.isOk() ? GrpcHeaders.SUCCESS : GrpcHeaders.trailers(status));
    } else {
      stream.writeTrailers(GrpcHeaders.trailersOnly(status));
    }
  }

  @Override
  public boolean isReady() {
    return stream.isWritable();
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  @OnLane("any")
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public MethodDescriptor<Bytes, Reply> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }

  @Override
  public long takenBytes() {
    return stream.sentBytes();
  }

  @Override
  public void cutOff() {
    stream.reset(ErrorCode.ENHANCE_YOUR_CALM);
  }
}
