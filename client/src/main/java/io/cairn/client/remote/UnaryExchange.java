// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request with one response. */
@OnLane("cairn-client-io")
final class UnaryExchange<R> extends Exchange {
  private final Bytes request;
  private final Function<FieldReader, R> decoder;
  private final Telemetry.@Nullable Observation observation;
  private final CompletableFuture<R> result = new CompletableFuture<>();
  private @Nullable FieldReader response;

  UnaryExchange(
      Connection connection,
      Rpc rpc,
      Bytes request,
      Function<FieldReader, R> decoder,
      long timeoutNanos) {
    super(connection, rpc, timeoutNanos);
    this.request = request;
    this.decoder = decoder;
    this.observation = connection.telemetry().begin(rpc);
  }

  /** Returns the response. Cancelling it cancels the call, so that no member proposes it again. */
  CompletableFuture<R> result() {
    var unused =
        result.whenComplete((value, failure) -> {
          if (result.isCancelled()) {
            connection.loop().offer(() -> end(Failure.CANCELLED));
          }
        });
    return result;
  }

  @Override
  Link.Call send(Link link, Metadata headers) {
    if (observation != null) {
      observation.attempt(link.endpoint(), headers);
    }
    response = null;
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(remainingNanos(), TimeUnit.NANOSECONDS);
    Link.Call call =
        link.start(rpc, headers, options, received -> response = received, this::closed);
    call.sendLast(request);
    return call;
  }

  @Override
  boolean isComplete() {
    return response != null;
  }

  @Override
  boolean isCancelled() {
    return result.isDone();
  }

  @Override
  void ended(@Nullable Failure failure) {
    if (observation == null) {
      complete(failure);
      return;
    }
    // The application's exporter may block, and the loop carries the renewals.
    connection
        .workers()
        .execute(() -> {
          try {
            observation.end(failure);
          } finally {
            complete(failure);
          }
        });
  }

  private void complete(@Nullable Failure failure) {
    if (failure != null) {
      result.completeExceptionally(failure.toException());
      return;
    }
    try {
      result.complete(decoder.apply(Objects.requireNonNull(response)));
    } catch (IllegalArgumentException e) {
      result.completeExceptionally(Failure.malformed(e).toException());
    }
  }
}
