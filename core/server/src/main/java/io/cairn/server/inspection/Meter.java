// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.Printable;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.operations.inspection.Load;
import io.cairn.server.requests.PacedCalls;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.internal.JsonString;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.Reason;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures the requests of clients. It counts each one, and logs those that are slow. */
@ThreadSafe
record Meter(
    LoadCounters counters,
    AccessPlugin.Parts access,
    TimeSource time,
    EventLog log,
    long slowNanos,
    PacedCalls paced) {
  private static final int USER_CHARS_MAX = 128;

  /** Counts a request that began at {@code begunNanos} when it ends. Returns {@code response}. */
  <R> CompletionStage<R> measure(
      Caller caller, Summary request, long begunNanos, CompletionStage<R> response) {
    CompletableFuture<R> future = response.toCompletableFuture();
    if (future.state() == Future.State.SUCCESS) {
      ended(caller, request, begunNanos, future.resultNow(), null);
    } else {
      var _ =
          future.whenComplete(
              (result, failure) -> ended(caller, request, begunNanos, result, failure));
    }
    return response;
  }

  /** Only a successful login names its user, because a refused name may be a mistyped password. */
  <R> CompletionStage<R> measureLogin(
      Caller caller, String user, long begunNanos, CompletionStage<R> response) {
    var _ =
        response.whenComplete((result, failure) ->
            ended(
                caller,
                failure == null ? user : null,
                Summary.of(Kind.LOGIN),
                begunNanos,
                result,
                failure));
    return response;
  }

  long now() {
    return time.nanos();
  }

  /** Counts a request, or a further part of its response if it has no operations. */
  void ended(
      Caller caller,
      Summary request,
      long begunNanos,
      @Nullable Object response,
      @Nullable Throwable failure) {
    ended(caller, null, request, begunNanos, response, failure);
  }

  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  private void ended(
      Caller caller,
      @Nullable String loggedIn,
      Summary request,
      long begunNanos,
      @Nullable Object response,
      @Nullable Throwable failure) {
    if (caller == Caller.LOCAL) {
      return;
    }
    long nanos = time.nanos() - begunNanos;
    long responseBytes = Summary.bytesOfResponse(response);
    // A rejected token is not verified a second time.
    boolean isRejected =
        failure != null
            && StoreFutures.unwrapped(failure).reason() instanceof Reason.InvalidAuthToken;
    String user = loggedIn != null ? truncated(loggedIn) : isRejected ? "" : userOf(caller);
    String address = caller.call().remoteAddress();
    counters.add(
        new Served(
            request,
            user,
            address,
            new Load.Cost(
                Math.min(1, request.operations()),
                failure == null ? 0 : 1,
                request.bytes() + responseBytes,
                nanos)));
    if (nanos > slowNanos
        && request.kind() != Kind.WATCH
        && request.kind() != Kind.EVENTS
        && !paced.wasHeldWithin(caller.call(), slowNanos)) {
      long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
      log.warn(
          "request stats",
          field("start time", Instant.ofEpochMilli(time.wallMillis() - millis).toString()),
          field("time spent", millis + "ms"),
          field("remote", address),
          field("user", user),
          field("response type", request.kind().method),
          field("request count", request.operations()),
          field("request size", request.bytes()),
          field("response count", countOf(response)),
          field("response size", responseBytes),
          field("request content", contentOf(request.range())),
          field("success", failure == null));
    }
  }

  /**
   * Returns the user if the credentials have been verified, and otherwise the name in the
   * certificate.
   */
  String userOf(Caller caller) {
    String name = Objects.requireNonNullElse(caller.certificateName(), "");
    AccessView view = access.control().view();
    if (view.enabled()) {
      CompletableFuture<Identity> identity =
          access.authenticator().identify(caller, view).toCompletableFuture();
      name = identity.state() == Future.State.SUCCESS ? identity.resultNow().user() : name;
    }
    return truncated(name);
  }

  private static String truncated(String name) {
    return name.length() > USER_CHARS_MAX ? name.substring(0, USER_CHARS_MAX) : name;
  }

  private static long countOf(@Nullable Object response) {
    return switch (response) {
      case RangeAnswer range -> range.count();
      case DeleteResult deletion -> deletion.deleted();
      case null, default -> 0;
    };
  }

  private static String contentOf(KeyRange range) {
    return range.key().isEmpty()
        ? ""
        : "key:"
            + JsonString.quote(Printable.of(range.key()))
            + (range.isSingle() ? "" : " range_end:" + JsonString.quote(Printable.of(range.end())));
  }
}
