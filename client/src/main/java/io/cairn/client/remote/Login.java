// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The client's token. It is renewed when a member rejects it, once for all waiting requests. */
@OnLane("cairn-client-io")
final class Login {
  private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]+");

  private final Connection connection;
  private final Credentials credentials;
  private @Nullable String token;
  private boolean isRenewing;
  private boolean hasWarnedOfProxy;

  Login(Connection connection, Credentials credentials) {
    this.connection = connection;
    this.credentials = credentials;
    this.token = credentials instanceof Credentials.None ? "" : null;
  }

  /** Returns the token, which is empty if none is needed, or null if it must be renewed. */
  @Nullable String token() {
    return token;
  }

  /** Whether a new token may overcome the failure of a request that carried {@code used}. */
  boolean mayCure(Failure failure, String used) {
    if (credentials instanceof Credentials.None) {
      return false;
    }
    // Authentication may have been enabled since the login.
    boolean lacksUser =
        failure.reason() instanceof Reason.UserEmpty
            || failure.reason() instanceof Reason.PermissionDenied;
    return failure.kind() == Failure.Kind.STALE_TOKEN || (used.isEmpty() && lacksUser);
  }

  void discard(String used) {
    if (used.equals(token)) {
      token = null;
    }
  }

  /** Replaces a token that a probe has found expired. The member would log each further use. */
  void replace(String used) {
    if (!used.isEmpty() && used.equals(token)) {
      token = null;
      renew();
    }
  }

  /** Obtains a token, and then resumes or fails the requests that wait. */
  void renew() {
    if (isRenewing) {
      return;
    }
    isRenewing = true;
    CompletableFuture<String> next =
        switch (credentials) {
          case Credentials.None() -> CompletableFuture.completedFuture("");
          case Credentials.Password(var login) ->
              RemoteAuth.authenticate(connection, login)
                  .thenApply(result -> ((AuthResult.Token) result).token());
          case Credentials.Tokens(var source) ->
              CompletableFuture.supplyAsync(() -> checked(source.get()), connection.workers())
                  .orTimeout(connection.timeoutNanos(), TimeUnit.NANOSECONDS);
        };
    var unused = next.whenCompleteAsync(this::renewed, connection.loop());
  }

  private static String checked(@Nullable String supplied) {
    if (supplied == null || !HEADER_VALUE.matcher(supplied.strip()).matches()) {
      throw new IllegalArgumentException("a token must be one line of ASCII");
    }
    return supplied.strip();
  }

  private void renewed(@Nullable String next, @Nullable Throwable thrown) {
    isRenewing = false;
    if (thrown == null) {
      accept(next);
      return;
    }
    Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
    connection.log().debug("no token was obtained: " + cause);
    if (!(cause instanceof StoreException refusal)) {
      connection.failWaiting(Failure.unavailable("the source of tokens failed (" + cause + ")"));
      return;
    }
    // The outcome of a login may be unknown, but the requests that wait were not executed.
    String message = String.valueOf(refusal.getMessage());
    switch (refusal.reason()) {
      case Reason.AuthNotEnabled() -> accept("");
      case Reason.NoLeader() -> connection.failWaiting(Failure.unavailable(message));
      case Reason.TimedOut ignored -> connection.failWaiting(Failure.unavailable(message));
      case Reason other -> connection.failWaiting(new Failure(Failure.Kind.FINAL, other, message));
    }
  }

  private void accept(@Nullable String next) {
    if (!"".equals(next) && !hasWarnedOfProxy && connection.router().traits().isGrpcProxy()) {
      hasWarnedOfProxy = true;
      connection
          .log()
          .warn(
              "etcd's grpc-proxy passes no login on with renewals, and hides the end of a watch"
                  + " whose token has expired; connect to the members, or let the proxy log in by"
                  + " its certificate");
    }
    token = next;
    connection.resume();
  }
}
