// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** The requests to one member that await a response. */
@OnLane("peer-network")
final class PendingRequests {
  private static final int WAITING_MAX = 16_384;

  private record Waiting(CompletableFuture<Bytes> response, Scheduler.Cancellable timeout) {}

  private final PeerEnvironment environment;
  private final Map<Long, Waiting> waiting = new TreeMap<>();
  private long lastId;

  PendingRequests(PeerEnvironment environment) {
    this.environment = environment;
  }

  /**
   * Sends a request on {@code link}. The request fails if too many requests are pending or the link
   * rejects it.
   */
  void ask(Link link, Bytes request, long timeoutNanos, CompletableFuture<Bytes> response) {
    if (waiting.size() >= WAITING_MAX) {
      response.completeExceptionally(
          new IOException(link.name() + " already has " + WAITING_MAX + " requests in flight"));
      return;
    }
    long id = ++lastId;
    // Register the request before sending it. If the link turns out to be broken during the send,
    // only registered requests are completed with an error.
    waiting.put(
        id,
        new Waiting(
            response,
            environment
                .scheduler()
                .after(timeoutNanos, environment.loop(), () -> expired(id, link.name()))));
    if (!link.offer(new Frame(Frame.Kind.REQUEST, id, request))) {
      failed(id, "there is no connection to " + link.name() + ", or its queue is full");
    }
  }

  /** Completes a request with its response. */
  void onResponse(long id, Bytes response) {
    Waiting done = waiting.remove(id);
    if (done != null) { // The request is no longer pending if its response arrives too late.
      done.timeout.cancel();
      done.response.complete(response);
    }
  }

  /** Fails a request, because the member could not respond or the connection failed. */
  void failed(long id, String reason) {
    Waiting done = waiting.remove(id);
    if (done != null) {
      done.timeout.cancel();
      done.response.completeExceptionally(new IOException(reason));
    }
  }

  /** Fails all pending requests. */
  void failAll(String reason) {
    List<Long> ids = new ArrayList<>(waiting.keySet());
    ids.forEach(id -> failed(id, reason));
  }

  private void expired(long id, String member) {
    Waiting late = waiting.remove(id);
    if (late != null) {
      late.response.completeExceptionally(
          new TimeoutException(member + " did not respond in time"));
    }
  }
}
