// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import com.google.protobuf.Message;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.call.PartedResponseClient;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.BodyMemory;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.GatewayHeaders;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.json.JsonObjectSplitter;
import io.cairn.apihttp.json.RequestJson;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One call of the JSON gateway. To the service it is a gRPC call like any other. To the client it
 * is an HTTP request whose body and response are JSON.
 */
@OnLane("event loop of the connection")
final class GatewayCall extends ServerCall<Bytes, Reply> implements Exchange, PartedResponseClient {
  /** The factor by which a message may grow in JSON, because of Base64 and field names. */
  private static final int JSON_PER_BYTE = 2;

  /** Reading from a stream pauses when this many of its requests are queued. */
  private static final int WAITING_MAX = 16;

  /** The memory overhead of a queued request, excluding its payload. */
  private static final int REQUEST_BYTES = 64;

  /** The methods that may block until another client acts, for example by releasing a lock. */
  private static final Set<String> AWAITING_OTHERS =
      Set.of(
          ElectionGrpc.getCampaignMethod().getFullMethodName(),
          ElectionGrpc.getObserveMethod().getFullMethodName(),
          LockGrpc.getLockMethod().getFullMethodName(),
          WatchGrpc.getWatchMethod().getFullMethodName());

  private enum Input {
    /** No request has arrived yet. */
    EMPTY,
    /** The stream has received at least one request, and more may follow. */
    OPEN,
    /** No further request will be read. */
    ENDED,
    /** The service has been told that the input has ended. */
    HALF_CLOSED
  }

  private final Gateway.Route route;
  private final MethodDescriptor<Bytes, Reply> method;
  private final HttpResponder response;
  private final GatewayResponse output;
  private final JsonObjectSplitter body;
  private final BodyMemory bodyMemory;
  private final Deque<Bytes> requests = new ArrayDeque<>(2);
  private final MemoryCharge requestCharge;
  private final Attributes attributes;
  private final Listener<Bytes> listener;

  /** The deadline timer; null if the client set no deadline. */
  private final @Nullable Future<?> timer;

  private final long deadlineNanos;
  private Input input = Input.EMPTY;
  private int asked;
  // True while {@link #deliver} is running, to prevent reentrant calls. The flag also starts as
  // true, so that no request is delivered before the listener is set.
  private boolean delivering = true;
  private boolean closed;
  private boolean cancelled;

  /**
   * Begins a call.
   *
   * @param timeoutNanos the timeout of the call, or 0 for no timeout
   */
  GatewayCall(
      GatewayServices services,
      Gateway.Route route,
      ServerMethodDefinition<Bytes, Reply> definition,
      StreamFormat format,
      HttpRequest request,
      long timeoutNanos,
      HttpResponder response) {
    this.route = route;
    this.method = definition.getMethodDescriptor();
    this.response = response;
    this.deadlineNanos = response.nanos() + timeoutNanos;
    this.output = new GatewayResponse(response, route, format, this::ready);
    int objectBytesMax = objectBytesMax(services);
    this.body = new JsonObjectSplitter(objectBytesMax);
    this.bodyMemory = new BodyMemory(services, request, response, objectBytesMax, this::refuse);
    this.requestCharge = response.newCharge();
    this.attributes = response.attributes();
    this.listener = GatewayServices.begin(definition, this, GatewayHeaders.metadataOf(request));
    this.delivering = false;
    this.timer = timeoutNanos > 0 ? response.schedule(this::timeOut, timeoutNanos) : null;
  }

  /** Returns the maximum accepted size of a JSON request object. */
  static int objectBytesMax(GatewayServices services) {
    return (int) Math.min((long) JSON_PER_BYTE * services.messageBytesMax(), 1 << 30);
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    if (closed || hasInputEnded()) {
      return;
    }
    if (!body.take(part, this::parse) && !hasInputEnded()) {
      refuse(ApiError.BODY_TOO_LARGE);
      return;
    }
    if (last) {
      endBody();
    }
    if (hasInputEnded()) {
      var _ = body.rest(); // As in etcd, input after the one request is ignored.
      if (route.isStream() || awaitsOthers()) {
        // Release the memory reservation now. This call may never end, so its reservation could
        // block other clients' large requests forever.
        bodyMemory.release();
        response.read(true);
      } else {
        bodyMemory.complete();
      }
    } else if (body.size() == 0) {
      bodyMemory.release(); // A stream may never end, and its next requests may be small.
    } else {
      bodyMemory.grow(body.size(), body.capacity());
    }
    deliver();
  }

  /** Sends {@code request} to the service. The HTTP body is then ignored. */
  void send(Message request) {
    enqueue(Bytes.of(request.toByteArray()));
    input = Input.ENDED;
    deliver();
  }

  private boolean hasInputEnded() {
    return input == Input.ENDED || input == Input.HALF_CLOSED;
  }

  private void endBody() {
    Bytes rest = body.rest();
    if (!rest.isEmpty()) {
      parse(rest); // The parser reports the incomplete object as an error.
    } else if (input == Input.EMPTY && method.getType().clientSendsOneMessage()) {
      enqueue(Bytes.EMPTY);
    }
    input = Input.ENDED;
  }

  private void parse(Bytes json) {
    if (closed || hasInputEnded()) {
      return;
    }
    try {
      enqueue(RequestJson.encode(json, route.request().getDescriptorForType()));
      // If the method takes a single request, the input is complete at this point. Do not wait for
      // the end of the body, because a WebSocket never signals it.
      input = method.getType().clientSendsOneMessage() ? Input.ENDED : Input.OPEN;
    } catch (IOException e) {
      refuse(ApiError.malformed(String.valueOf(e.getMessage())));
    }
  }

  private void enqueue(Bytes request) {
    if (requestCharge.tryAdd(REQUEST_BYTES + request.length())) {
      requests.add(request);
    } else {
      refuse(ApiError.NO_MEMORY);
    }
  }

  /** Passes queued requests to the service, as far as the service's flow control allows. */
  private void deliver() {
    if (delivering) {
      return;
    }
    if (timer != null && response.nanos() - deadlineNanos >= 0) {
      timeOut(); // A request whose deadline has passed must have no effect.
    }
    delivering = true;
    while (asked > 0 && !closed && !requests.isEmpty()) {
      asked--;
      Bytes request = requests.remove();
      listener.onMessage(request);
      if (!method.getType().clientSendsOneMessage()) {
        requestCharge.add(-REQUEST_BYTES - request.length());
      }
    }
    if (input == Input.ENDED && requests.isEmpty() && !closed) {
      input = Input.HALF_CLOSED;
      listener.onHalfClose();
    }
    delivering = false;
    if (!bodyMemory.isAwaited() && !hasInputEnded()) {
      response.read(requests.size() < WAITING_MAX);
    }
  }

  @Override
  public void request(int count) {
    asked += count;
    deliver();
  }

  @Override
  public void sendHeaders(Metadata headers) {
    // Do nothing yet. The HTTP status is unknown until the first message, so the headers are sent
    // with that message.
  }

  @Override
  public void sendPart(Reply fields, Runnable whenWritten) {
    respond(() -> output.addFields(fields, false, whenWritten));
  }

  @Override
  public void sendMessage(Reply message) {
    respond(() -> {
      if (!route.isStream()) {
        output.addFields(message, true, () -> {});
        return;
      }
      try {
        if (!output.addMessage(message)) {
          cancel(output::end);
        }
      } catch (ApiError.Failure refusal) {
        cancel(() -> output.fail(refusal.error()));
      }
    });
  }

  @Override
  public void close(Status status, Metadata trailers) {
    respond(() -> {
      closed = true;
      releaseBody();
      if (status.isOk()) {
        output.end();
      } else {
        output.fail(ApiError.of(status));
      }
    });
  }

  private void respond(Runnable step) {
    if (hasInputEnded()) {
      bodyMemory.release(); // The client may never read the response.
    }
    if (!closed && !response.isComplete()) {
      response.guard(step);
    }
  }

  private void timeOut() {
    cancel(() -> output.fail(ApiError.TIMED_OUT));
  }

  private void refuse(ApiError error) {
    cancel(() -> output.refuse(error));
  }

  /** Ends the call on the server's side. The service sees this as a cancellation by the client. */
  private void cancel(Runnable lastOutput) {
    respond(() -> {
      closed = true;
      cancelled = true;
      response.abandon();
      releaseBody();
      lastOutput.run();
    });
  }

  private void releaseBody() {
    var _ = body.rest();
    bodyMemory.release();
  }

  private void ready() {
    listener.onReady();
  }

  @Override
  public boolean isReady() {
    return !closed && output.isReady();
  }

  @Override
  public long takenBytes() {
    return response.takenBytes();
  }

  @Override
  public void cutOff() {
    response.cutOff();
  }

  @Override
  @OnLane("any")
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public MethodDescriptor<Bytes, Reply> getMethodDescriptor() {
    return method;
  }

  @Override
  public boolean awaitsOthers() {
    return AWAITING_OTHERS.contains(route.method());
  }

  @Override
  public void writable() {
    output.writable();
  }

  @Override
  public void completed() {
    release();
    if (cancelled) {
      listener.onCancel();
    } else {
      listener.onComplete();
    }
  }

  @Override
  public void cancelled() {
    cancelled = true;
    completed();
  }

  private void release() {
    closed = true;
    output.release();
    bodyMemory.release();
    if (timer != null) {
      timer.cancel(
          false); // The deadline may be hours away, and its timer would keep this call in memory.
    }
  }
}
