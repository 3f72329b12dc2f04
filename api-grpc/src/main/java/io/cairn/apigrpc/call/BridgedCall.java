// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects a call of grpc-java to an {@link EventLoopCall}, and charges the memory account for its
 * unsent responses.
 *
 * <p>grpc-java buffers any number of messages. It reports only whether the buffered bytes are below
 * a threshold. This class sets that threshold to one byte, to learn when the buffer is empty. The
 * class counts the bytes added since the buffer was last empty.
 */
@OnLane("event loop of the connection")
public class BridgedCall extends ServerCall<Bytes, Reply> implements CallDeadlines.Timed {
  /**
   * When this many bytes are unsent, the stream stops sending responses and stops reading requests.
   */
  private static final int UNSENT_BYTES_MAX = 32 << 10;

  /** The memory overhead of one buffered message. */
  private static final int MESSAGE_BYTES = 256;

  private final ServerCall<Bytes, Reply> call;
  private final Attributes attributes;
  private final MemoryAccount account;
  private final MemoryCharge unsent;
  private final @Nullable Deadline deadline = Context.current().getDeadline();

  private Listener<Bytes> service = new Listener<>() {};
  private long unsentBytes;
  private int deferredRequests;
  private boolean isClosed;

  /** Wraps {@code call}. This must run on the thread on which grpc-java starts the call. */
  public BridgedCall(ServerCall<Bytes, Reply> call, MemoryAccount account) {
    this.call = call;
    this.account = account;
    this.unsent = account.newCharge();
    this.attributes = call.getAttributes().toBuilder().set(RequestMetadata.MEMORY, account).build();
    call.setOnReadyThreshold(1);
  }

  /** Starts the service on {@code loop}, and returns the listener for grpc-java. */
  public final Listener<Bytes> start(
      ServerCallHandler<Bytes, Reply> handler,
      Metadata headers,
      CallEnvironment environment,
      Executor loop) {
    loop.execute(() -> {
      try {
        service = handler.startCall(this, headers);
      } catch (RuntimeException | Error e) {
        close(environment.statusOf(e), new Metadata());
      }
    });
    return new Events(loop);
  }

  /**
   * Fails the call, and cancels the work that the store is doing for it. This method does not wait
   * for the client.
   */
  public final void abort(Reason reason) {
    if (service instanceof EventLoopCall running) {
      running.fail(new StoreException(reason));
    }
    service.onCancel();
  }

  /**
   * Returns the service's handler for this call, or null if the call was refused when it started.
   */
  public final @Nullable EventLoopCall service() {
    return service instanceof EventLoopCall running ? running : null;
  }

  /** Called before each request is passed to the service. */
  public void onRequest(Bytes message) {
    // This class does not track the memory of buffered requests, so it has nothing to release. A
    // subclass that can see the call's frames does track that memory, and releases it here.
  }

  /** Called when grpc-java has released all its memory for the call. */
  public void onEnd() {
    unsent.close();
  }

  @Override
  public final void request(int count) {
    if (unsentBytes < UNSENT_BYTES_MAX) {
      call.request(count);
    } else {
      deferredRequests += count;
    }
  }

  @Override
  public final void sendHeaders(Metadata headers) {
    call.sendHeaders(headers);
  }

  @Override
  public final void sendMessage(Reply message) {
    if (account.isEvicted()) {
      throw new StoreException(new Reason.ClientMemoryExhausted());
    }
    MethodDescriptor.MethodType type = getMethodDescriptor().getType();
    // A large response already has its own memory reservation, so charge at most SMALL_BYTES for it
    // here. Watch responses have no reservation, so they are charged in full.
    unsentBytes +=
        MESSAGE_BYTES
            + (type.clientSendsOneMessage()
                ? Math.min(message.size(), ResponseMemoryLimiter.SMALL_BYTES)
                : message.size());
    unsent.set(unsentBytes);
    call.sendMessage(message);
    if (!type.serverSendsOneMessage()) {
      var _ = releaseIfSent();
    }
  }

  private boolean releaseIfSent() {
    boolean isSent = call.isReady();
    if (isSent) {
      unsentBytes = 0;
      unsent.close();
    }
    return isSent;
  }

  @Override
  public final void close(Status status, Metadata trailers) {
    if (!isClosed) {
      isClosed = true;
      call.close(status, trailers);
    }
  }

  @Override
  public final boolean isReady() {
    return !isClosed && unsentBytes < UNSENT_BYTES_MAX;
  }

  @Override
  public final boolean isCancelled() {
    return call.isCancelled();
  }

  @Override
  public final long remainingNanos() {
    return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }

  @Override
  @OnLane("any")
  public final Attributes getAttributes() {
    return attributes;
  }

  @Override
  public final MethodDescriptor<Bytes, Reply> getMethodDescriptor() {
    return call.getMethodDescriptor();
  }

  /** Receives events on grpc-java's threads, and handles the events on the event loop. */
  private final class Events extends Listener<Bytes> {
    private final Executor loop;

    Events(Executor loop) {
      this.loop = loop;
    }

    @Override
    public void onMessage(Bytes message) {
      loop.execute(() -> {
        onRequest(message);
        service.onMessage(message);
      });
    }

    @Override
    public void onHalfClose() {
      loop.execute(() -> service.onHalfClose());
    }

    @Override
    public void onReady() {
      loop.execute(() -> {
        if (releaseIfSent()) {
          if (deferredRequests > 0) {
            int count = deferredRequests;
            deferredRequests = 0;
            call.request(count);
          }
          service.onReady();
        }
      });
    }

    @Override
    public void onCancel() {
      loop.execute(() -> {
        service.onCancel();
        onEnd();
      });
    }

    @Override
    public void onComplete() {
      loop.execute(() -> {
        service.onComplete();
        onEnd();
      });
    }
  }
}
