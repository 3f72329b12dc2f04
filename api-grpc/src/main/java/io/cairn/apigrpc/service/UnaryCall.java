// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.GrpcStream;
import io.cairn.apigrpc.call.PartedResponseClient;
import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.internal.KvRequests;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.tracing.TracedRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request and one response.
 *
 * <p>The request is decoded when it arrives, and passed to the store when the client half-closes
 * the call. An immediate result is written at once. A result that completes later, on a lane of the
 * store, is stored in {@link #result} or {@link #failure} and written by the loop.
 *
 * <p>The memory of the request stays charged to the connection until the store has responded,
 * because the store keeps the request until then. This applies even if the client cancels the call
 * or disconnects.
 */
final class UnaryCall<Q, R> extends EventLoopCall
    implements BiConsumer<@Nullable R, @Nullable Throwable> {

  /**
   * The memory overhead of a request that is pending in the store, including its futures and queue
   * entries.
   */
  private static final int PENDING_BYTES = 512;

  /**
   * A request of up to this size is charged to the connection only if the store does not respond
   * immediately.
   */
  private static final int COVERED_BYTES = 256;

  /**
   * The memory charge for a waiting lock or election request, as a multiple of the request's size.
   * The name and value are in memory several times: in the request itself, and in the keys and
   * ranges derived from the request.
   */
  private static final int WAITING_COPIES = 4;

  private final UnaryMethod<Q, R> method;

  /** Whether the call may wait indefinitely for its response, as a lock request does. */
  private final boolean isWaiting;

  /**
   * The memory charge for the request. If the request has at most {@link #COVERED_BYTES} bytes and
   * the store responds immediately, this field stays null.
   */
  private @Nullable MemoryCharge charge;

  /** Null unless the member has lately refused requests. It is set before the store is called. */
  private @Nullable Attempt attempt;

  private long requestBytes;

  private @Nullable Q request;

  /**
   * The memory reservation of a large request. The event loop sets this field before calling the
   * store.
   */
  private RequestMemoryLimiter.@Nullable Place place;

  /**
   * Whether the request has been passed to the store. The store keeps the request in memory until
   * the response is ready.
   */
  private boolean asked;

  /**
   * The store's result. The thread that delivers the result sets this field once, and then
   * schedules this call on the event loop.
   */
  private @Nullable R result;

  private @Nullable Throwable failure;

  /** A large response that is waiting for memory. */
  private @Nullable Reply large;

  /** A response that is sent in parts. */
  private @Nullable StreamedResponse inParts;

  UnaryCall(
      UnaryMethod<Q, R> method,
      boolean isWaiting,
      CallEnvironment environment,
      ServerCall<Bytes, Reply> call,
      Metadata headers) {
    super(environment, call, headers);
    this.method = method;
    this.isWaiting = isWaiting;
  }

  @Override
  public boolean hold(RequestMemoryLimiter.Place theOneRequest) {
    // Do not hold the memory reservation if the call may wait indefinitely. Large requests from
    // other clients would be stuck waiting for that memory.
    if (place != null || isWaiting) {
      return false;
    }
    place = theOneRequest;
    return true;
  }

  private void closeCharge() {
    if (charge != null) {
      charge.close();
    }
  }

  private void releaseSlot() {
    RequestMemoryLimiter.Place mine = place;
    if (mine != null) {
      mine.giveBack();
    }
  }

  @Override
  public void receive(Bytes message) {
    if (request != null) {
      close(StatusMapping.moreThanOneRequest());
      return;
    }
    Q decoded = method.decoder().decode(message);
    long messageBytes = place != null ? 0 : message.length();
    requestBytes =
        (isWaiting ? WAITING_COPIES * messageBytes : messageBytes)
            + (decoded instanceof TxnRequest txn ? KvRequests.decodedBytes(txn) : 0);
    if (requestBytes > COVERED_BYTES) {
      charge = memory().newLastingCharge();
      require(charge, PENDING_BYTES + requestBytes);
    }
    request = decoded;
    if (isFromGoClient && environment.pacer().isActive()) {
      attempt = Attempt.begin(environment.pacer(), message.hashCode(), remainingNanos());
    }
  }

  @Override
  public boolean triesOtherMembers() {
    return isFromGoClient && (attempt == null || attempt.mayBeRefused(0));
  }

  @Override
  public Status statusOf(Throwable failure) {
    Status status = super.statusOf(failure);
    if (status.getCode() != Status.Code.DEADLINE_EXCEEDED || !isFromGoClient) {
      return status;
    }
    if (attempt != null) {
      attempt.refused(environment.pacer());
    } else {
      environment.pacer().activate();
    }
    return StatusMapping.redirected();
  }

  @Override
  public void halfClosed() {
    Q question = request;
    if (question == null) {
      close(StatusMapping.noRequest());
      return;
    }
    TracedRequest followed = traced;
    CompletionStage<? extends R> response =
        followed == null
            ? method.invocation().invoke(caller, question)
            : followed.serve(question, () -> method.invocation().invoke(caller, question));
    request = null; // The store has its own copy of the data that it still needs.
    CompletableFuture<? extends R> future = response.toCompletableFuture();
    if (future.isDone()) {
      // Fast path, taken by most reads: the future is already complete, so no callback has to be
      // allocated.
      if (future.state() == CompletableFuture.State.SUCCESS) {
        result = future.resultNow();
      } else {
        failure = future.exceptionNow();
      }
      proceed();
    } else {
      asked = true;
      if (charge == null) {
        charge = memory().newLastingCharge();
        charge.add(PENDING_BYTES + requestBytes);
      }
      var _ = response.whenComplete(this);
    }
  }

  /** Receives the store's result, on any thread. */
  @Override
  public void accept(@Nullable R response, @Nullable Throwable refusal) {
    result = response;
    failure = refusal;
    releaseSlot();
    loop.add(this);
  }

  @Override
  public void takeDelivery() {
    closeCharge();
    if (isClosed() && result instanceof LongRangeResult unwanted) {
      unwanted.close();
    }
  }

  @Override
  public void proceed() {
    Throwable refusal = failure;
    if (refusal != null) {
      fail(refusal);
      return;
    }
    R response = result;
    result = null;
    if (response instanceof LongRangeResult range) {
      if (call instanceof PartedResponseClient client) {
        new GatewayStreamedResponse(this, client, range).send();
        return;
      }
      if (!(call instanceof GrpcStream stream)) {
        range.close();
        fail(new StoreException(new Reason.ResponsesExhausted()));
        return;
      }
      StreamedResponse parts = new StreamedResponse(this, stream, range);
      inParts = parts;
      parts.send();
      return;
    }
    // The result is null for a void method, whose encoder ignores its argument.
    @SuppressWarnings({"NullAway", "NullableWarning"})
    Reply reply = method.encoder().encode(response);
    if (reply.size() <= ResponseMemoryLimiter.SMALL_BYTES) {
      finish(reply);
      return;
    }
    CompletableFuture<Void> room = account().claim(reply.size());
    if (room.isDone() && !room.isCompletedExceptionally()) {
      finishLarge(reply);
    } else {
      large = reply;
      var _ = room.whenComplete((there, none) -> loop.execute(() -> run(() -> resume(none))));
    }
  }

  /**
   * Continues the call after it has waited for memory. The argument is null if the memory was
   * granted, and otherwise the reason for the failure.
   */
  private void resume(@Nullable Throwable none) {
    Reply reply = large;
    large = null;
    if (reply == null || isClosed()) {
      return;
    }
    if (none == null) {
      finishLarge(reply);
    } else {
      fail(none);
    }
  }

  /** Sends a large response. The reservation is held until the client has read the response. */
  private void finishLarge(Reply reply) {
    finish(reply);
    if (call instanceof ResponseClient client) {
      checkThatTakes(client);
    }
  }

  private void finish(Reply reply) {
    if (send(reply)) {
      closeOk();
    }
  }

  @Override
  public void onReady() {
    // There is nothing to do here. The single response is sent whether or not the client is ready.
  }

  @Override
  public void release() {
    // The store needs no explicit cancellation. It learns through Caller.Call that the client has
    // stopped waiting.
    StreamedResponse parts = inParts;
    if (parts != null) {
      parts.release();
    }
    if (!asked) {
      closeCharge();
      releaseSlot();
    }
  }
}
