// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.wire.KvRequests;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.tracing.TracedRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request and one answer.
 *
 * <p>The request is decoded when it comes and handed to the store when the client has said that
 * nothing follows. An answer that is there at once is written at once; one that comes later, on a
 * lane of the store, is left in {@link #result} or {@link #failure} and written by the loop.
 *
 * <p>The request stays charged until the store has responded, even if the client cancels the call
 * or disconnects, because the store keeps it that long.
 */
final class UnaryCall<Q, R> extends EventLoopCall
    implements BiConsumer<@Nullable R, @Nullable Throwable> {

  /** The futures and queue entries of a request in the store. */
  private static final int PENDING_BYTES = 512;

  /** A waiting contender keeps its name and value in its request, its keys and its ranges. */
  private static final int WAITING_COPIES = 4;

  private final UnaryMethod<Q, R> method;

  /** Whether the response may take any time, as that of a lock does. */
  private final boolean isWaiting;

  private final MemoryCharge charge = memory().newLastingCharge();

  private @Nullable Q request;

  /** Of a large request. Set by the loop before the store is asked. */
  private RequestMemoryLimiter.@Nullable Place place;

  /** The store will give an answer, and has the request until then. */
  private boolean asked;

  /**
   * Written once by the thread that completes the answer, before the call goes through the queue.
   */
  private @Nullable R result;

  private @Nullable Throwable failure;

  /** A large answer that waits for room. */
  private @Nullable Reply large;

  /** An answer that goes out in parts. */
  private @Nullable LongAnswer inParts;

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
  boolean hold(RequestMemoryLimiter.Place theOneRequest) {
    // A call that waits would keep the memory for large requests from all other clients.
    if (place != null || isWaiting) {
      return false;
    }
    place = theOneRequest;
    return true;
  }

  private void giveBackPlace() {
    RequestMemoryLimiter.Place mine = place;
    if (mine != null) {
      mine.giveBack();
    }
  }

  @Override
  void receive(Bytes message) {
    if (request != null) {
      close(StatusMapping.moreThanOneRequest());
      return;
    }
    Q decoded = method.decoder().decode(message);
    long messageBytes = place != null ? 0 : message.length();
    require(
        charge,
        PENDING_BYTES
            + (isWaiting ? WAITING_COPIES * messageBytes : messageBytes)
            + (decoded instanceof TxnRequest txn ? KvRequests.decodedBytes(txn) : 0));
    request = decoded;
  }

  @Override
  void halfClosed() {
    Q question = request;
    if (question == null) {
      close(StatusMapping.noRequest());
      return;
    }
    TracedRequest followed = traced;
    CompletionStage<? extends R> answer =
        followed == null
            ? method.invocation().invoke(caller, question)
            : followed.serve(question, () -> method.invocation().invoke(caller, question));
    request = null; // The store has its own copy of what it still needs.
    if (answer instanceof CompletableFuture<? extends R> future && future.isDone()) {
      // The lambda-free way to take a finished answer; most reads go here.
      if (future.state() == CompletableFuture.State.SUCCESS) {
        result = future.resultNow();
      } else {
        failure = future.exceptionNow();
      }
      proceed();
    } else {
      asked = true;
      var _ = answer.whenComplete(this);
    }
  }

  /** The answer has come, on any thread. */
  @Override
  public void accept(@Nullable R answer, @Nullable Throwable refusal) {
    result = answer;
    failure = refusal;
    giveBackPlace();
    loop.add(this);
  }

  @Override
  void takeDelivery() {
    charge.close();
    if (isClosed() && result instanceof LongRangeResult unwanted) {
      unwanted.close();
    }
  }

  @Override
  void proceed() {
    Throwable refusal = failure;
    if (refusal != null) {
      fail(refusal);
      return;
    }
    R answer = result;
    result = null;
    if (answer instanceof LongRangeResult range) {
      if (call instanceof PartedResponseClient client) {
        new GatewayLongAnswer(this, client, range).send();
        return;
      }
      if (!(call instanceof GrpcStream stream)) {
        range.close();
        fail(new StoreException(new Reason.ResponsesExhausted()));
        return;
      }
      LongAnswer parts = new LongAnswer(this, stream, range);
      inParts = parts;
      parts.send();
      return;
    }
    // A void answer is null; the encoder of such a method does not look at it.
    @SuppressWarnings({"NullAway", "NullableWarning"})
    Reply reply = method.encoder().encode(answer);
    if (reply.size() <= ResponseMemoryLimiter.SMALL_BYTES) {
      finish(reply);
      return;
    }
    CompletableFuture<Void> room = account().claim(reply.size());
    if (room.isDone() && !room.isCompletedExceptionally()) {
      finishLarge(reply);
    } else {
      large = reply;
      var _ = room.whenComplete((there, none) -> loop.execute(() -> run(() -> goOn(none))));
    }
  }

  /** There is room now, or there is {@code none}. */
  private void goOn(@Nullable Throwable none) {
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

  /** Sends a response that takes room until the client has taken it. */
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
    // One message goes out whether the client is ready or not.
  }

  @Override
  void release() {
    // The store learns from the call's life that the client no longer waits.
    LongAnswer parts = inParts;
    if (parts != null) {
      parts.release();
    }
    if (!asked) {
      charge.close();
      giveBackPlace();
    }
  }
}
