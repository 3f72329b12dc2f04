// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.Printable;
import io.cairn.internal.Callbacks;
import io.cairn.internal.JsonString;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.operations.inspection.Load;
import io.cairn.server.requests.PacedCalls;
import io.cairn.server.requests.StoreCall;
import io.cairn.server.requests.StoreHook;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.WatchStream;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Measures the requests of clients. It counts each one, and logs those that are slow. */
@ThreadSafe
record Meter(
    LoadCounters counters,
    AccessPlugin.Parts access,
    TimeSource time,
    EventLog log,
    long slowNanos,
    PacedCalls paced)
    implements StoreHook {
  private static final int USER_CHARS_MAX = 128;

  @Override
  public <R> CompletionStage<R> around(
      Caller caller, StoreCall call, Supplier<CompletionStage<R>> next) {
    Summary request = Summary.of(call);
    if (request == null) {
      return next.get();
    }
    long begunNanos = time.nanos();
    CompletionStage<R> response = next.get();
    CompletableFuture<R> future = response.toCompletableFuture();
    String login =
        call instanceof StoreCall.Auth(AuthRequest.Authenticate user) ? user.name() : null;
    if (future.state() == Future.State.SUCCESS) {
      ended(caller, login, request, begunNanos, future.resultNow(), null);
    } else {
      Callbacks.whenDone(
          future,
          log,
          (result, failure) -> ended(caller, login, request, begunNanos, result, failure));
    }
    return response;
  }

  @Override
  public WatchStream watch(Caller caller, WatchStream stream, Runnable wake) {
    return new MeteredWatch(stream, caller, this);
  }

  long now() {
    return time.nanos();
  }

  /** Counts a watcher, or events. */
  void watched(Caller caller, Summary request, long begunNanos) {
    ended(caller, null, request, begunNanos, null, null);
  }

  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  private void ended(
      Caller caller,
      @Nullable String login,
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
    // Only a successful login names its user, because a refused name may be a mistyped password.
    String user =
        login != null && failure == null ? truncated(login) : isRejected ? "" : userOf(caller);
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
