// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of a stream in order. Requests are queued while a caller is being
 * authenticated. They are also queued while the stream sends messages that must stay together, so
 * that no response is sent in between. A second queue holds the responses until the stream sends
 * them.
 */
@OnLane("caller")
final class RequestOrder {
  /**
   * The maximum length of the request queue and of the response queue. If a client exceeds this
   * limit, its stream is closed.
   */
  static final int WAITING_MAX = 16_384;

  /** The memory used by one queued request or response. */
  private static final int WAITING_BYTES = 96;

  /** A callback that continues a request once its caller has been authenticated. */
  interface Identified {
    /** Continues the request with the caller's {@code identity}. */
    void as(Identity identity);

    /** Called when the caller could not be authenticated. */
    void refused(Reason reason);
  }

  private final MemoryCharge charge;
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private final ArrayDeque<WatchMessage> responses = new ArrayDeque<>();
  private @Nullable CompletableFuture<Identity> awaited;
  private @Nullable Identified then;
  private boolean paused;

  RequestOrder(MemoryCharge charge) {
    this.charge = charge;
  }

  /** Runs {@code request} after all earlier requests. */
  void inOrder(Runnable request) {
    if (awaited == null && !paused) {
      request.run();
    } else {
      held.add(request);
      charge.add(WAITING_BYTES);
    }
  }

  /** Whether the stream must be ended, because the client does not read its responses. */
  boolean isFull() {
    return responses.size() > WAITING_MAX || held.size() > WAITING_MAX;
  }

  void respond(WatchMessage response) {
    responses.add(response);
    charge.add(WAITING_BYTES);
  }

  @Nullable WatchMessage nextResponse() {
    WatchMessage response = responses.poll();
    if (response != null) {
      charge.add(-WAITING_BYTES);
    }
    return response;
  }

  /** Queues further requests until {@link #resume} is called. */
  void pause() {
    paused = true;
  }

  /** Runs the waiting requests, until a request pauses the queue again. */
  void resume() {
    paused = false;
    runHeld();
  }

  /** Suspends the current request until {@code identity} is known. */
  void await(CompletableFuture<Identity> identity, Identified next) {
    awaited = identity;
    then = next;
  }

  /** Runs the requests that can run now. */
  void proceed() {
    CompletableFuture<Identity> known = awaited;
    Identified next = then;
    while (known != null && next != null && known.isDone()) {
      awaited = null;
      then = null;
      switch (known.state()) {
        case SUCCESS -> next.as(known.resultNow());
        case FAILED, CANCELLED, RUNNING -> next.refused(reasonOf(known));
      }
      runHeld();
      known = awaited;
      next = then;
    }
  }

  private void runHeld() {
    while (awaited == null && !paused && !held.isEmpty()) {
      charge.add(-WAITING_BYTES);
      held.remove().run();
    }
  }

  void clear() {
    held.clear();
    responses.clear();
    awaited = null;
    then = null;
  }

  /** Returns the reason why the caller could not be authenticated. */
  static Reason reasonOf(CompletableFuture<Identity> failed) {
    return failed.state() == Future.State.FAILED
            && failed.exceptionNow() instanceof StoreException refusal
        ? refusal.reason()
        : new Reason.Internal("the caller could not be authenticated");
  }
}
