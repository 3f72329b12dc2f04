// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Reason;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stream of responses, which one other thread reads at its own pace. That thread calls {@link
 * #write}, {@link #poll} and {@link #close}.
 */
@OnLane("cairn-client-io")
final class StreamExchange<T> extends Exchange {
  /** Once this much is unread, flow control keeps further responses in the member. */
  private static final long BUFFER_BYTES = 256 << 10;

  private record Received<T>(T message, int bytes) {}

  private final Function<FieldReader, T> decoder;
  private final Function<T, @Nullable Reason> refusal;
  private final Runnable wake;

  /** The requests that a further attempt must send again. */
  private final List<Bytes> unconfirmed = new ArrayList<>();

  // The loop adds to these, and the reader takes. The loop sets the failure after the last
  // response.
  private final Queue<Received<T>> unread = new ConcurrentLinkedQueue<>();
  private final AtomicLong unreadBytes = new AtomicLong();
  private volatile @Nullable Failure failure;

  /**
   * Prepares a stream.
   *
   * @param refusal finds the error in a response, if it has one
   * @param wake is called on the loop when {@link #poll} has news
   */
  StreamExchange(
      Connection connection,
      Rpc rpc,
      Function<FieldReader, T> decoder,
      Function<T, @Nullable Reason> refusal,
      Runnable wake) {
    super(connection, rpc, connection.timeoutNanos());
    this.decoder = decoder;
    this.refusal = refusal;
    this.wake = wake;
  }

  void write(FieldWriter request) {
    connection
        .loop()
        .execute(() -> {
          if (!isStreaming() && failure == null) {
            unconfirmed.add(request.encoded());
          }
          Link.Call call = call();
          if (call != null) {
            call.send(request.encoded());
          }
        });
  }

  /** Returns the next response, or null if there is none yet. Throws after the last one. */
  @Nullable T poll() {
    Failure ended = failure;
    Received<T> next = unread.poll();
    if (next == null) {
      if (ended != null) {
        throw ended.toException();
      }
      return null;
    }
    long before = unreadBytes.getAndAdd(-next.bytes());
    if (before >= BUFFER_BYTES && before - next.bytes() < BUFFER_BYTES) {
      connection.loop().execute(this::requestResponse);
    }
    return next.message();
  }

  void close() {
    connection.loop().execute(() -> end(Failure.CANCELLED));
  }

  @Override
  Link.Call send(Link link, Metadata headers) {
    Link.Call call =
        link.start(
            rpc, headers, CallOptions.DEFAULT, response -> received(link, response), this::closed);
    unconfirmed.forEach(call::send);
    if (rpc.method().getType().clientSendsOneMessage()) {
      call.sendLast(Bytes.EMPTY);
    }
    limitWait(link);
    return call;
  }

  @Override
  void ended(@Nullable Failure cause) {
    failure = cause;
    wake.run();
  }

  private void received(Link link, FieldReader response) {
    T message;
    try {
      message = decoder.apply(response);
    } catch (IllegalArgumentException e) {
      end(Failure.malformed(e));
      return;
    }
    Reason reason = refusal.apply(message);
    if (reason != null && renewsToken(link, reason)) {
      return;
    }
    beginStreaming();
    unconfirmed.clear();
    int bytes = response.encoded().length();
    boolean hasSpace = unreadBytes.addAndGet(bytes) < BUFFER_BYTES;
    unread.add(new Received<>(message, bytes));
    wake.run();
    if (hasSpace) {
      requestResponse();
    }
  }

  private boolean renewsToken(Link link, Reason reason) {
    // An old etcd refuses a watcher with an expired token as if the user lacked permission.
    boolean mayHaveExpired =
        reason instanceof Reason.PermissionDenied
            && link.traits().misreportsProgress()
            && !hasRenewedToken();
    Failure refused =
        Failure.of(link.endpoint(), mayHaveExpired ? new Reason.InvalidAuthToken() : reason);
    boolean renews = needsNewToken(refused);
    if (renews) {
      failed(refused);
    }
    return renews;
  }

  private void requestResponse() {
    Link.Call call = call();
    if (call != null) {
      call.requestResponse();
    }
  }
}
