// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one request to the member at an address, on a new connection and without a handshake. */
@OnLane("peer-network")
final class PeerProbe implements OutgoingCall.Listener {
  private final String url;
  private final Consumer<List<HeaderField>> onHeaders;
  private final CompletableFuture<Bytes> response;
  private final OutgoingCall call;
  private final Scheduler.Cancellable timeout;

  private PeerProbe(
      Request request,
      PeerUrl url,
      InetSocketAddress address,
      long timeoutNanos,
      CompletableFuture<Bytes> response)
      throws IOException {
    this.url = url.text();
    this.onHeaders = request.onResponseHeaders;
    this.response = response;
    this.call = request.dialer.call(url, address, request.path, request.headers, this);
    this.timeout = request.scheduler.after(timeoutNanos, request.loop, this::expired);
  }

  /** A probe's request, together with the network components needed to send it. */
  record Request(
      Dialer dialer,
      Scheduler scheduler,
      NetworkLoop loop,
      String path,
      List<HeaderField> headers,
      Consumer<List<HeaderField>> onResponseHeaders) {}

  /**
   * Tries the addresses of {@code url} in turn until one responds. The timeout is divided equally
   * among the addresses. {@code response} is completed on the network loop.
   */
  static void begin(
      Request request,
      PeerUrl url,
      List<InetSocketAddress> addresses,
      long timeoutNanos,
      CompletableFuture<Bytes> response) {
    if (addresses.isEmpty()) {
      response.completeExceptionally(
          new UnknownHostException("no address is known for '" + url.text() + "'"));
      return;
    }
    long share = timeoutNanos / addresses.size();
    CompletableFuture<Bytes> first = new CompletableFuture<>();
    var _ =
        first.whenComplete((message, failure) -> {
          if (failure == null) {
            response.complete(message);
          } else if (addresses.size() == 1) {
            response.completeExceptionally(failure);
          } else {
            List<InetSocketAddress> others = addresses.subList(1, addresses.size());
            begin(request, url, others, timeoutNanos - share, response);
          }
        });
    try {
      var _ = new PeerProbe(request, url, addresses.getFirst(), share, first);
    } catch (IOException e) {
      first.completeExceptionally(e);
    }
  }

  @Override
  public void writable() {
    call.send(List.of());
    call.finish();
  }

  @Override
  public void onHandshake(List<HeaderField> headers) {
    onHeaders.accept(headers);
  }

  @Override
  public void received(Bytes batch) {
    try {
      List<Frame> frames = FrameBatch.parse(batch);
      if (frames.size() != 1 || frames.getFirst().kind() != Frame.Kind.MESSAGE) {
        throw new MalformedInput("the response is not exactly one message");
      }
      close();
      response.complete(frames.getFirst().payload());
    } catch (MalformedInput e) {
      fail(new IOException("'" + url + "' sent an invalid response", e));
    }
  }

  @Override
  public void ended(String reason, @Nullable Rejection rejection) {
    fail(new IOException("'" + url + "' does not respond: " + reason));
  }

  private void expired() {
    fail(new TimeoutException("'" + url + "' did not respond in time"));
  }

  private void fail(Exception failure) {
    close();
    response.completeExceptionally(failure);
  }

  private void close() {
    timeout.cancel();
    call.close();
  }
}
