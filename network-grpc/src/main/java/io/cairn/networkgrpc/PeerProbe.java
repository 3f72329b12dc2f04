// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the member at an address, on a new connection and without a {@link
 * Handshake}.
 *
 * <p>A TLS handshake outlasts the callers' timeouts, and later callers can wait for it. Members ask
 * every second. On busy processors, a new TLS handshake for each question would leave no time to
 * finish any, not even those of the links.
 */
@OnLane("peer-network")
final class PeerProbe implements OutgoingCall.Listener {
  record Response(List<HeaderField> headers, Bytes message) {}

  private final PeerUrl url;
  private final Scheduler scheduler;
  private final NetworkLoop loop;
  private final OutgoingCall call;
  private final Scheduler.Cancellable handshakeTimeout;
  private final List<CompletableFuture<Response>> callers = new ArrayList<>();
  private List<HeaderField> headers = List.of();
  private boolean mayOutlastCallers;

  PeerProbe(
      Dialer dialer, Scheduler scheduler, PeerProbes.Request request, InetSocketAddress address)
      throws IOException {
    this.url = request.url();
    this.scheduler = scheduler;
    this.loop = dialer.loop();
    this.call = dialer.call(url, address, request.path(), request.headers(), this);
    // A request to join changes the cluster, so it must not be sent after its caller has left.
    this.mayOutlastCallers = url.isSecure() && request.path().equals(PeerMethods.DESCRIBE);
    this.handshakeTimeout =
        scheduler.after(dialer.options().firstResponseNanos(url), loop, this::endWithCallers);
  }

  /** Whether further callers may wait for this probe, whose request has not been sent. */
  boolean takesCallers() {
    return mayOutlastCallers && !call.isClosed();
  }

  boolean isClosed() {
    return call.isClosed();
  }

  /** Completes {@code response} with the result of the request, or when the time is over. */
  void await(long timeoutNanos, CompletableFuture<Response> response) {
    callers.add(response);
    Runnable expire =
        () -> {
          response.completeExceptionally(
              new TimeoutException("'" + url.text() + "' did not respond in time"));
          callers.removeIf(CompletableFuture::isDone);
          closeIfUnwanted();
        };
    Scheduler.Cancellable timeout = scheduler.after(timeoutNanos, loop, expire);
    var _ = response.whenComplete((_, _) -> timeout.cancel());
  }

  private void endWithCallers() {
    mayOutlastCallers = false;
    closeIfUnwanted();
  }

  private void closeIfUnwanted() {
    if (callers.isEmpty() && !takesCallers()) {
      close();
    }
  }

  @Override
  public void writable() {
    call.send(List.of());
    call.finish();
    endWithCallers(); // A later caller must not get a response that is older than its question.
  }

  @Override
  public void onHandshake(List<HeaderField> received) {
    headers = received;
  }

  @Override
  public void received(Bytes batch) {
    try {
      List<Frame> frames = FrameBatch.parse(batch);
      if (frames.size() != 1 || frames.getFirst().kind() != Frame.Kind.MESSAGE) {
        throw new MalformedInput("the response is not exactly one message");
      }
      close();
      var response = new Response(headers, frames.getFirst().payload());
      callers.forEach(caller -> caller.complete(response));
    } catch (MalformedInput e) {
      fail(new IOException("'" + url.text() + "' sent an invalid response", e));
    }
  }

  @Override
  public void ended(String reason, @Nullable Rejection rejection) {
    fail(new IOException("'" + url.text() + "' does not respond: " + reason));
  }

  private void fail(Exception failure) {
    close();
    callers.forEach(caller -> caller.completeExceptionally(failure));
  }

  private void close() {
    handshakeTimeout.cancel();
    call.close();
  }
}
