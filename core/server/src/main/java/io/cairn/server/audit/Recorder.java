// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.internal.Callbacks;
import io.cairn.internal.VerifiedCaller;
import io.cairn.internal.coordination.WaitingCall;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.server.audit.AuditLog.Priority;
import io.cairn.server.audit.AuditRecord.Detail;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.StoreException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the audit records for a call once the call has completed. Calls made by the process
 * itself are not recorded.
 */
@ThreadSafe
record Recorder(
    AuditLog log,
    AccessControl access,
    Authenticator authenticator,
    TimeSource time,
    Function<StoreException, String> errorText) {

  /** Runs {@code call} and writes an audit record with the description {@code what}. */
  <R> CompletionStage<R> call(Caller caller, What what, Supplier<CompletionStage<R>> call) {
    return call(caller, result -> List.of(what), call);
  }

  /**
   * Runs {@code call}, passes its result to the function {@code told}, and writes the audit records
   * that the function returns.
   */
  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  <R> CompletionStage<R> call(Caller caller, Told<R> told, Supplier<CompletionStage<R>> call) {
    if (caller == Caller.LOCAL) {
      return call.get();
    }
    // Identify the caller first, because the call may delete the calling user.
    CompletableFuture<Actor> before = identify(caller);
    CompletionStage<R> result = call.get();
    Callbacks.whenDone(
        result,
        log.events(),
        (value, failure) -> {
          Actor actor = known(before);
          if (actor.name().isEmpty() && !actor.isAdministrator()) {
            // Try again to identify the caller. If the caller's token is new, this member may have
            // learned of it only during the call.
            actor = known(identify(caller));
          }
          for (What what : told.of(value)) {
            add(caller, actor.name(), what, failure, priority(actor, what, failure));
          }
        });
    return result;
  }

  /**
   * Runs a login call for the user {@code name}, and writes an audit record with the description
   * {@code what}.
   */
  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  <R> CompletionStage<R> login(
      Caller caller, String name, What what, Supplier<CompletionStage<R>> call) {
    CompletionStage<R> result = call.get();
    if (caller != Caller.LOCAL) {
      Callbacks.whenDone(
          result,
          log.events(),
          (_, failure) -> {
            AccessView view = access.view();
            Priority priority =
                failure != null
                    ? Priority.REFUSED
                    : isAdministrator(new Identity(name, view.revision()), view)
                        ? Priority.ADMINISTRATOR
                        : Priority.USER;
            add(caller, known(identify(caller)).name(), what, failure, priority);
          });
    }
    return result;
  }

  /**
   * Records a request that arrived on a stream. Call this method as soon as the request completes.
   */
  void record(Caller caller, What what, @Nullable Throwable failure) {
    Actor actor = known(identify(caller));
    add(caller, actor.name(), what, failure, priority(actor, what, failure));
  }

  private void add(
      Caller caller, String user, What what, @Nullable Throwable failure, Priority priority) {
    log.add(
        new AuditRecord(
            time.wallMillis(),
            user,
            caller.call().remoteAddress(),
            what.call(),
            what.details(),
            what.keys(),
            failure == null ? "ok" : textOf(failure)),
        priority);
  }

  private static Priority priority(Actor actor, What what, @Nullable Throwable failure) {
    if (actor.isAdministrator() && !actor.name().isEmpty()) {
      return what.isAboutData() ? Priority.ADMINISTRATOR : Priority.ADMINISTRATION;
    }
    if (failure != null) {
      return Priority.REFUSED;
    }
    return actor.isAdministrator() && !what.isAboutData() ? Priority.ADMINISTRATION : Priority.USER;
  }

  private CompletableFuture<Actor> identify(Caller caller) {
    AccessView view = access.view();
    if (!view.enabled()) {
      return CompletableFuture.completedFuture(new Actor("", true));
    }
    VerifiedCaller login = caller.call() instanceof WaitingCall wait ? wait.login() : null;
    CompletionStage<Identity> identified =
        login != null
            ? CompletableFuture.completedFuture(login.identity())
            : authenticator.identify(caller, view);
    return identified
        .thenApply(identity -> new Actor(identity.user(), isAdministrator(identity, view)))
        .toCompletableFuture();
  }

  /**
   * Returns the actor if the token has already been verified, and otherwise an anonymous actor.
   * This method does not wait, because waiting would keep the request in memory. If the store
   * needed the caller's identity to serve the call, the token has been verified by this point
   * anyway.
   */
  private static Actor known(CompletableFuture<Actor> actor) {
    return actor.state() == Future.State.SUCCESS ? actor.resultNow() : new Actor("", false);
  }

  private static boolean isAdministrator(Identity identity, AccessView view) {
    return view.check(identity, new Access.Administer()) == null;
  }

  private String textOf(Throwable failure) {
    Throwable cause = StoreFutures.cause(failure);
    // Record the error message only if the store refused the call. Other error messages might quote
    // the request.
    return cause instanceof StoreException refusal ? errorText.apply(refusal) : "internal error";
  }

  /**
   * The user who makes a call.
   *
   * @param name the user's name; empty without a valid login, and while authentication is disabled
   * @param isAdministrator true for every caller while authentication is disabled
   */
  private record Actor(String name, boolean isAdministrator) {}

  /** Derives the audit records from a call's result. */
  @FunctionalInterface
  interface Told<R> {
    /**
     * Returns the call descriptions to log, one per audit record. {@code result} is null if the
     * call failed.
     */
    List<What> of(@Nullable R result);
  }

  /**
   * The description of a call in an audit record.
   *
   * @param call the name of the API method
   * @param keys the keys that the call concerns
   */
  record What(String call, List<Detail> details, @Nullable KeyRange keys) {
    static final String ROUTE = "Route";

    /** Describes a call without keys. The details are alternating names and values. */
    static What of(String call, String... details) {
      return of(call, null, details);
    }

    static What of(String call, @Nullable KeyRange keys, String... details) {
      Detail[] pairs = new Detail[details.length / 2];
      Arrays.setAll(pairs, i -> new Detail(details[2 * i], details[2 * i + 1]));
      return new What(call, List.of(pairs), keys);
    }

    /**
     * Whether the call reads or writes keys, or calls a route. A key range alone does not show
     * this, because some administrative calls have one too. Those calls are recognized by their
     * non-empty {@code details}.
     */
    boolean isAboutData() {
      return call.equals(ROUTE) || (keys != null && details.isEmpty());
    }
  }
}
