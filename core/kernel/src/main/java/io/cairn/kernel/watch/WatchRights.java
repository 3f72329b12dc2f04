// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.VerifiedCaller;
import io.cairn.kernel.request.Callers;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the caller of a watch stream may still read the watched keys. The check runs whenever
 * access control changes.
 *
 * <p>The check uses the {@link VerifiedCaller} that the caller had when it created its watchers.
 */
@OnLane("caller")
final class WatchRights {
  private final Callers callers;
  private final Caller caller;

  /** The access control state as of the last time that all watchers passed the permission check. */
  private @Nullable AccessView settled;

  /**
   * The identity of the caller; null if every watcher so far was created while authentication was
   * disabled.
   */
  private @Nullable VerifiedCaller login;

  private @Nullable CompletableFuture<Identity> awaited;

  /** The access control state at the time when the authentication in {@link #awaited} began. */
  private @Nullable AccessView awaitedIn;

  WatchRights(Callers callers, Caller caller) {
    this.callers = callers;
    this.caller = caller;
  }

  /**
   * Returns the current state of access control if it has changed since the watchers were last
   * checked; otherwise null.
   */
  @SuppressWarnings(
      "ReferenceEquality") // Views are immutable, so the same view gives the same result.
  @Nullable AccessView unsettled() {
    AccessView view = callers.view();
    return view == settled ? null : view;
  }

  /** Records that all remaining watchers have passed the permission check against {@code view}. */
  void settle(AccessView view) {
    settled = view;
  }

  /**
   * Records the caller's identity when a watcher is created. {@code view} is the access control
   * state against which the caller was authenticated.
   */
  void identified(Identity known, AccessView view) {
    awaited = null;
    login = VerifiedCaller.of(caller, known, view);
  }

  /**
   * Authenticates the caller if it has no identity yet. That is the case if its watchers were
   * created while authentication was disabled. If users or roles change during the attempt, the
   * attempt is repeated.
   *
   * @param whenKnown runs on any thread when authentication completes, unless it completes
   *     immediately
   * @return false if authentication is still in progress
   */
  @SuppressWarnings("ReferenceEquality") // Views are immutable.
  boolean identify(AccessView view, Runnable whenKnown) {
    if (login != null) {
      return true;
    }
    CompletableFuture<Identity> result = awaited;
    if (result == null || (result.isDone() && awaitedIn != view)) {
      awaitedIn = view;
      result = callers.identify(caller, CompletableFuture::completedFuture);
      awaited = result;
      if (!result.isDone()) {
        CompletionStage<Identity> stage = result;
        stage.whenComplete((known, failure) -> whenKnown.run());
      }
    }
    return result.isDone();
  }

  /** Checks that the caller's identity is still valid. Returns the reason for refusal, or null. */
  @Nullable Reason rejectionOfCaller(AccessView view) {
    CompletableFuture<Identity> result = awaited;
    awaited = null;
    if (result != null) {
      if (result.state() != Future.State.SUCCESS) {
        return RequestOrder.reasonOf(result);
      }
      Identity known = result.resultNow();
      if (known.equals(Identity.ANONYMOUS)) {
        return view.check(known, new Access.Known());
      }
      identified(known, view);
    }
    return login == null || login.isValidIn(view)
        ? callers.rejectionOfWait(caller, view)
        : new Reason.InvalidAuthToken();
  }

  /**
   * Returns the reason why the caller may no longer read {@code range}, or null if reading is still
   * allowed.
   */
  @Nullable Reason rejectionFor(AccessView view, KeyRange range) {
    return login == null ? null : view.check(login.identity(), new Access.Read(range));
  }
}
