// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.metrics.MethodMetrics;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MalformedMessage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.tracing.TracedRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client, from its headers to its trailers.
 *
 * <p>Everything happens on the event loop of the connection. When another thread has a result, that
 * thread stores it in a field of the call and adds the call to the {@link LoopQueue}. The call then
 * continues in {@link #takeDelivery}.
 *
 * <p>Any exception or error thrown here ends only this call, with a status and a stack trace in the
 * log. The loop and its other calls continue.
 */
@OnLane("event loop of the connection")
public abstract class EventLoopCall extends ServerCall.Listener<Bytes> implements Caller.Call {

  /**
   * If a call is cancelled this close to its deadline, it counts as timed out. When the deadline
   * passes on the client, the client cancels the call. That cancellation may reach the server just
   * before the server's own deadline.
   */
  private static final long DEADLINE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The marker that replaces the list of end actions once the call has ended. */
  private static final EndAction ENDED = new EndAction(() -> {}, null);

  public final ServerCall<Bytes, Reply> call;
  public final CallEnvironment environment;
  public final LoopQueue loop = LoopQueue.current();
  public final Caller caller;
  private final MemoryAccount memory;
  private final @Nullable BooleanSupplier abandoned;

  /** Whether etcd's Go client calls one of the store's own services. It declares its version. */
  protected final boolean isFromGoClient;

  /** The next call in the {@link LoopQueue}. Only the queue uses this field. */
  @Nullable EventLoopCall nextInQueue;

  /**
   * The actions to run when the call ends, newest first; {@link #ENDED} once the call has ended.
   * Any thread may register an action, and the loop writes {@link #ENDED} once. Compare-and-set
   * orders these writes.
   */
  private final AtomicReference<@Nullable EndAction> endActions = new AtomicReference<>();

  /**
   * The memory reservation of the response; null until first use. Any thread may open the
   * reservation under the call's lock, even while the event loop is ending the call. The loop sets
   * {@link #ENDED} and then reads this field. The opening thread writes this field and then checks
   * for {@link #ENDED}. So at least one thread sees the other's write, and closes the reservation.
   */
  private volatile ResponseMemoryLimiter.@Nullable Account account;

  private final MethodMetrics metrics;
  private final long begunNanos;

  /** The trace of this request; null if the request is not traced. */
  public final @Nullable TracedRequest traced;

  private boolean closed;
  private boolean headersSent;

  /** Detects a stalled client while a large response is being sent. */
  private @Nullable StalledClientCheck stalledCheck;

  @SuppressWarnings("this-escape") // The caller only stores the reference.
  protected EventLoopCall(
      CallEnvironment environment, ServerCall<Bytes, Reply> call, Metadata metadata) {
    RequestMetadata.Headers headers = RequestMetadata.of(call, metadata);
    this.environment = environment;
    this.call = call;
    this.memory =
        Objects.requireNonNullElse(
            call.getAttributes().get(RequestMetadata.MEMORY), MemoryAccount.UNLIMITED);
    this.abandoned = call.getAttributes().get(RequestMetadata.ABANDONED);
    this.caller =
        RequestMetadata.caller(headers, call.getAttributes().get(RequestMetadata.IDENTITY), this);
    this.metrics =
        (MethodMetrics) Objects.requireNonNull(call.getMethodDescriptor().getSchemaDescriptor());
    // Locks, elections and routes make several requests, so they cannot be repeated as a whole.
    this.isFromGoClient =
        RequestMetadata.apiVersion(headers) != null
            && call.getMethodDescriptor().getFullMethodName().startsWith("etcdserverpb.");
    this.begunNanos = metrics.begun();
    RequestTracer tracer = environment.tracer();
    this.traced =
        tracer.isOn()
            ? tracer.begin(
                call.getMethodDescriptor().getFullMethodName(),
                name -> headers.first(RequestMetadata.key(name)))
            : null;
  }

  /**
   * Receives the next request message. This method is called only while {@link #isClosed} is false.
   */
  public abstract void receive(Bytes message);

  /**
   * Takes ownership of the request's memory reservation, which may still be queued. The reservation
   * is released when the call has ended and no component needs the request any more.
   *
   * @return whether the call took ownership. A call returns false if the reservation can be
   *     released as soon as the request has arrived
   */
  public boolean hold(RequestMemoryLimiter.Place place) {
    return false;
  }

  /** Called when the client will send no more messages. */
  public abstract void halfClosed();

  /**
   * Picks up the results that another thread has stored in this call's fields. The other thread
   * queues the call afterwards, so its writes are visible to the event loop. This method runs even
   * if the call has already ended, so that the results can be released.
   */
  public abstract void takeDelivery();

  /**
   * Advances the call as far as possible without waiting. This method is called only while {@link
   * #isClosed} is false.
   */
  public abstract void proceed();

  /**
   * Releases the call's resources in the store. This method runs exactly once, regardless of how
   * the call ended.
   */
  public abstract void release();

  /**
   * Sets {@code charge} to {@code bytes}.
   *
   * @throws StoreException if that much memory is not available to the connection
   */
  public static void require(MemoryCharge charge, long bytes) {
    if (!charge.trySet(bytes)) {
      throw new StoreException(new Reason.ClientMemoryExhausted());
    }
  }

  /**
   * Checks that the caller may send a large request, and fails the call otherwise.
   *
   * @param whenPassed runs on the loop if the check passes. If the store responds at once, the
   *     action runs before this method returns
   */
  public final void requireLogin(Runnable whenPassed) {
    CompletableFuture<?> login = environment.authorizeLargeRequest(caller).toCompletableFuture();
    Runnable decide =
        () ->
            run(
                login.isCompletedExceptionally()
                    ? () -> close(environment.statusOf(login.exceptionNow()))
                    : whenPassed);
    if (login.isDone()) {
      decide.run();
    } else {
      var _ = login.whenComplete((_, _) -> loop.execute(decide));
    }
  }

  /** Whether the call has completed or has been cancelled. */
  public final boolean isClosed() {
    return closed;
  }

  /** Ends the call with {@code status}, unless it has ended already. */
  public final void close(Status status) {
    if (!closed) {
      closed = true;
      metrics.ended(status.getCode(), begunNanos);
      endTrace(status.getCode());
      try {
        call.close(status, new Metadata());
      } finally {
        release();
      }
    }
  }

  private void endTrace(Status.Code code) {
    TracedRequest followed = traced;
    if (followed != null) {
      followed.end(code.value());
    }
  }

  /** Ends the call successfully, after its last message. */
  public final void closeOk() {
    close(Status.OK);
  }

  /** Ends the call with the status for {@code failure}. */
  public final void fail(Throwable failure) {
    Status status = statusOf(failure);
    try {
      close(status);
    } catch (RuntimeException | Error e) {
      environment.report(e);
    }
  }

  /**
   * Ends a stream that the Go client will open again. Under a steady load and with a fixed pause,
   * its round robin could choose this member every time, so the delay is random.
   */
  protected final void sendAway(Status status) {
    var _ =
        loop.loop()
            .schedule(
                () -> run(() -> close(status)),
                ThreadLocalRandom.current().nextInt(20, 100),
                TimeUnit.MILLISECONDS);
  }

  /**
   * Runs {@code step} directly, so the caller must be on the event loop. If the step throws, the
   * call fails. Events from the stream and the {@link LoopQueue} do not need this method; use it
   * for all other events.
   */
  public final void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /**
   * Starts monitoring {@code client} for a stall. Call this method after sending part of a large
   * response. If the client stops reading while other calls need memory, this call is aborted to
   * free its reservation.
   */
  public final void checkThatTakes(ResponseClient client) {
    if (stalledCheck == null && !ended()) {
      stalledCheck =
          new StalledClientCheck(
              loop.loop(),
              environment.responses(),
              client,
              () -> !call.isReady(),
              () -> cutOff(client));
    }
  }

  /**
   * Aborts the call because {@code client} has stopped reading its response and other calls need
   * the response's memory.
   */
  public final void cutOff(ResponseClient client) {
    run(() -> close(StatusMapping.of(new Reason.ResponsesExhausted())));
    // Reset the stream to free the response's memory. Sending a status is not enough: the status
    // would be queued after the unread response, and the response would stay in memory.
    loop.execute(client::cutOff);
    account().end();
  }

  /** The status that the client gets for {@code failure}. */
  public Status statusOf(Throwable failure) {
    return environment.statusOf(failure);
  }

  /** Sends {@code reply}, or ends the call if the reply is too large for gRPC. */
  public final boolean send(Reply reply) {
    if (reply.size() > Integer.MAX_VALUE) {
      close(StatusMapping.replyTooLarge(reply.size()));
      return false;
    }
    sendHeaders();
    countSent(reply.size());
    call.sendMessage(reply);
    return true;
  }

  /** Counts a sent message, including one that bypasses {@link #send}. */
  public final void countSent(long bytes) {
    metrics.sent(bytes);
  }

  /** Sends the response headers, unless they have already been sent. */
  public final void sendHeaders() {
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
  }

  /**
   * Continues the call on the event loop after the call has been taken from the {@link LoopQueue}.
   */
  final void runOnLoop() {
    try {
      takeDelivery();
      if (!closed) {
        proceed();
      }
    } catch (Throwable e) {
      fail(e);
    }
  }

  @Override
  public final void onMessage(Bytes message) {
    metrics.received(message.length());
    if (closed) {
      return;
    }
    if (message.length() > environment.messageBytesMax()) {
      close(StatusMapping.messageTooLarge(message.length(), environment.messageBytesMax()));
      return;
    }
    try {
      receive(message);
    } catch (MalformedMessage e) {
      close(StatusMapping.malformed(String.valueOf(e.getMessage())));
    } catch (Throwable e) {
      fail(e);
    }
  }

  @Override
  public final void onHalfClose() {
    if (closed) {
      return;
    }
    try {
      halfClosed();
    } catch (Throwable e) {
      fail(e);
    }
  }

  /** Called when the client is ready for more output. */
  @Override
  public void onReady() {
    if (closed) {
      return;
    }
    try {
      proceed();
    } catch (Throwable e) {
      fail(e);
    }
  }

  @Override
  public final void onCancel() {
    end();
  }

  @Override
  public final void onComplete() {
    end();
  }

  private void end() {
    EndAction action = endActions.getAndSet(ENDED);
    while (action != null) {
      try {
        action.action.run();
      } catch (RuntimeException | Error e) {
        environment.report(e);
      }
      action = action.before;
    }
    if (!closed) {
      closed = true;
      Status.Code code = codeWithoutResponse();
      metrics.ended(code, begunNanos);
      endTrace(code);
      release();
    }
    StalledClientCheck check = stalledCheck;
    if (check != null) {
      check.end();
    }
    // Release the reservation. The transport no longer holds any memory for the call, even if the
    // response was never read.
    ResponseMemoryLimiter.Account response = account;
    if (response != null) {
      response.end();
    }
  }

  /**
   * Returns the status code to record when the client has abandoned the call. The choice matters
   * because DEADLINE_EXCEEDED triggers alerts, and CANCELLED does not.
   */
  private Status.Code codeWithoutResponse() {
    return remainingNanos() < DEADLINE_NANOS
        ? Status.Code.DEADLINE_EXCEEDED
        : Status.Code.CANCELLED;
  }

  /** The time until the client's deadline, or {@link Long#MAX_VALUE} if it has none. */
  protected final long remainingNanos() {
    return call instanceof CallDeadlines.Timed timed ? timed.remainingNanos() : Long.MAX_VALUE;
  }

  @Override
  @OnLane("any")
  public final AnswerRoom room() {
    return account();
  }

  /** Whether memory is reserved for the response. */
  @OnLane("any")
  public final boolean hasReservation() {
    ResponseMemoryLimiter.Account opened = account;
    return opened != null && !opened.isEmpty();
  }

  /** Returns the response's memory reservation, opening the reservation on first use. */
  @OnLane("any")
  public final synchronized ResponseMemoryLimiter.Account account() {
    ResponseMemoryLimiter.Account opened = account;
    if (opened == null) {
      opened = environment.responses().open(loop.loop());
      account = opened;
      if (ended()) {
        opened.end();
      }
    }
    return opened;
  }

  @Override
  @OnLane("any")
  public final String remoteAddress() {
    return RequestMetadata.remoteAddress(call.getAttributes());
  }

  @Override
  @OnLane("any")
  public final MemoryAccount memory() {
    return memory;
  }

  @Override
  @OnLane("any")
  public final Executor executor() {
    return loop;
  }

  @Override
  @OnLane("any")
  public final boolean ended() {
    return endActions.get() == ENDED;
  }

  @Override
  @OnLane("any")
  public final boolean isAbandoned() {
    return ended() || (abandoned != null && abandoned.getAsBoolean());
  }

  @Override
  @OnLane("any")
  public final void onEnd(Runnable action) {
    while (true) {
      EndAction before = endActions.get();
      if (before == ENDED) {
        action.run();
        return;
      }
      if (endActions.compareAndSet(before, new EndAction(action, before))) {
        return;
      }
    }
  }

  private static final class EndAction {
    private final Runnable action;
    private final @Nullable EndAction before;

    EndAction(Runnable action, @Nullable EndAction before) {
      this.action = action;
      this.before = before;
    }
  }
}
