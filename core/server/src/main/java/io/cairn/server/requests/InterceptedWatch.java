// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A watch stream whose watchers are checked before they are created. Later requests wait during a
 * check, but existing watchers keep getting their events.
 *
 * <p>Clients match responses to requests by their order, and no response may come between the
 * fragments of a message. The store ensures both. A refused watcher is therefore replaced by one
 * that the store refuses too, and only the reason in the response is exchanged.
 */
@OnLane("caller")
final class InterceptedWatch implements WatchStream {
  /** The memory of a waiting request or response, excluding its keys or message. */
  private static final int WAITING_BYTES = 256;

  /** A watcher of an empty range. */
  private static final WatchRequest INVALID =
      WatchRequest.of(new KeyRange(Bytes.utf8("b"), Bytes.utf8("a")), 0);

  private record Waiting(long bytes, Runnable request) {}

  private record Check(WatchRequest request, CompletableFuture<?> decision) {}

  private final WatchStream stream;
  private final Caller caller;
  private final Runnable wake;
  private final InterceptorChain chain;
  private final MemoryCharge charge;
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  /** The refusal, if any, of each watcher to which the store has not responded yet. */
  private final Queue<Optional<Reason>> decided = new ArrayDeque<>();

  private @Nullable Check check;
  private boolean isClosed;
  private boolean isExhausted;

  InterceptedWatch(WatchStream stream, Caller caller, Runnable wake, InterceptorChain chain) {
    this.stream = stream;
    this.caller = caller;
    this.wake = wake;
    this.chain = chain;
    this.charge = caller.call().memory().newCharge();
  }

  @Override
  public void create(WatchRequest request) {
    // The keys are slices that keep the transport's whole message in memory.
    long bytes = (long) request.key().array().length + request.rangeEnd().array().length;
    enqueue(bytes, () -> begin(request));
  }

  @Override
  public void cancel(long watchId) {
    enqueue(0, () -> stream.cancel(watchId));
  }

  @Override
  public void requestProgress() {
    enqueue(0, stream::requestProgress);
  }

  @Override
  public @Nullable WatchMessage next() {
    if (isExhausted) {
      throw new StoreException(new Reason.ClientMemoryExhausted());
    }
    proceed();
    WatchMessage message = stream.next();
    if (message instanceof WatchMessage.Created || message instanceof WatchMessage.Refused) {
      Optional<Reason> refusal = decided.remove();
      charge.add(-bytesOf(refusal));
      if (refusal.isPresent()) {
        return new WatchMessage.Refused(message.header(), refusal.get());
      }
    }
    return message;
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return stream.readAgain();
  }

  @Override
  public void close() {
    isClosed = true;
    check = null;
    waiting.clear();
    decided.clear();
    charge.close();
    stream.close();
  }

  private void enqueue(long keyBytes, Runnable request) {
    if (isClosed) {
      return;
    }
    if (charge.tryAdd(WAITING_BYTES + keyBytes)) {
      waiting.add(new Waiting(WAITING_BYTES + keyBytes, request));
      proceed();
    } else {
      isExhausted = true;
      close();
      wake.run();
    }
  }

  /**
   * Passes requests to the store until one has to wait. That one stays at the head of the queue.
   */
  private void proceed() {
    while (!waiting.isEmpty()) {
      if (check == null) {
        waiting.element().request.run();
      }
      if (check != null) {
        if (!check.decision.isDone()) {
          return;
        }
        finish(check);
      }
      charge.add(-waiting.remove().bytes);
    }
  }

  private void begin(WatchRequest request) {
    KeyRange keys =
        new KeyRange(request.key().isEmpty() ? KeyRange.ZERO : request.key(), request.rangeEnd());
    CompletableFuture<?> decision = chain.admit(caller, sender -> Request.ofWatch(sender, keys));
    check = new Check(request, decision);
    if (!decision.isDone()) {
      var _ = decision.whenComplete((_, _) -> wake.run());
    }
  }

  private void finish(Check done) {
    Optional<Reason> refusal =
        done.decision.isCompletedExceptionally()
            ? Optional.of(StoreFutures.unwrapped(done.decision.exceptionNow()).reason())
            : Optional.empty();
    check = null;
    decided.add(refusal);
    charge.add(bytesOf(refusal));
    stream.create(refusal.isPresent() ? INVALID : done.request);
  }

  private static long bytesOf(Optional<Reason> refusal) {
    return WAITING_BYTES
        + (refusal.orElse(null) instanceof Reason.Refused refused
            ? 2L * refused.message().length()
            : 0);
  }
}
