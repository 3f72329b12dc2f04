// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.internal.VerifiedCaller;
import io.cairn.internal.coordination.WaitingCall;
import io.cairn.internal.coordination.Withdrawal;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies callers and checks their permissions. Does nothing while authentication is disabled.
 */
@ThreadSafe
public final class Callers {
  /**
   * The identity that the member uses for its own requests. It names the root user, which always
   * exists while authentication is enabled. This identity never becomes outdated.
   */
  private static final Identity SELF = new Identity("root", Long.MAX_VALUE);

  private final AccessControl access;
  private final Authenticator authenticator;
  private final Supplier<CompletableFuture<?>> rolesKnown;

  /**
   * Creates an instance that identifies callers with {@code authenticator} while authentication is
   * enabled.
   *
   * @param rolesKnown completes when every member supports taking a caller's roles from its
   *     credentials
   */
  public Callers(
      AccessControl access,
      Authenticator authenticator,
      Supplier<CompletableFuture<?>> rolesKnown) {
    this.access = access;
    this.authenticator = authenticator;
    this.rolesKnown = rolesKnown;
  }

  /** The authenticator with the store's own checks of tokens. */
  public Authenticator authenticator() {
    return authenticator;
  }

  /** The current state of access control. */
  public AccessView view() {
    return access.view();
  }

  /**
   * Runs an action with the identity of {@code caller}. While authentication is disabled, the
   * action runs immediately.
   */
  @SuppressWarnings("ReferenceEquality") // Identity matters: another caller may have equal content.
  public <R> CompletableFuture<R> identify(
      Caller caller, Function<Identity, CompletableFuture<R>> action) {
    AccessView view = access.view();
    if (!view.enabled()) {
      return action.apply(Identity.ANONYMOUS);
    }
    if (caller == Caller.LOCAL || caller.call() instanceof Withdrawal) {
      return action.apply(SELF);
    }
    if (caller.call() instanceof WaitingCall wait) {
      return identify(caller, wait, view, action);
    }
    CompletableFuture<Identity> identity =
        authenticator.identify(caller, view).toCompletableFuture();
    return identity.state() == Future.State.SUCCESS
        ? act(identity.resultNow(), action)
        : StoreFutures.then(identity, known -> act(known, action));
  }

  /** Verifies the credentials for the first request of a wait, and the login for the others. */
  private <R> CompletableFuture<R> identify(
      Caller caller,
      WaitingCall wait,
      AccessView view,
      Function<Identity, CompletableFuture<R>> action) {
    VerifiedCaller login = wait.login();
    if (login != null) {
      Reason refusal = rejectionOfWait(caller, view);
      return refusal != null ? StoreFutures.refused(refusal) : act(login.identity(), action);
    }
    return StoreFutures.then(
        authenticator.identify(caller, view).toCompletableFuture(),
        known -> {
          AccessView now = access.view();
          // An outdated token must not begin a login. Its request is refused as usual.
          boolean isOutdated = known.revision() != 0 && known.revision() < now.revision();
          if (!isOutdated && now.check(known, new Access.Known()) == null) {
            wait.identified(VerifiedCaller.of(caller, known, now));
          }
          return act(known, action);
        });
  }

  /** Returns why {@code caller} may no longer wait for a lock or an election, or null. */
  public @Nullable Reason rejectionOfWait(Caller caller, AccessView view) {
    if (!(caller.call() instanceof WaitingCall wait)) {
      return null;
    }
    VerifiedCaller login = wait.login();
    if (login == null) {
      return null;
    }
    if (!login.isValidIn(view)) {
      return new Reason.InvalidAuthToken();
    }
    Bytes key = wait.key();
    return key == null
        ? null
        : view.check(login.identity(), new Access.Write(KeyRange.single(key)));
  }

  private <R> CompletableFuture<R> act(
      Identity identity, Function<Identity, CompletableFuture<R>> action) {
    return identity.roles().isEmpty()
        ? action.apply(identity)
        : StoreFutures.then(rolesKnown.get(), done -> action.apply(identity));
  }

  /** Runs an action that any authenticated caller may execute. */
  public <R> CompletableFuture<R> known(
      Caller caller, Function<Identity, CompletableFuture<R>> action) {
    return checked(caller, new Access.Known(), action);
  }

  /** Runs an action that only administrators may execute. */
  public <R> CompletableFuture<R> administer(
      Caller caller, Function<Identity, CompletableFuture<R>> action) {
    return checked(caller, new Access.Administer(), action);
  }

  private <R> CompletableFuture<R> checked(
      Caller caller, Access wanted, Function<Identity, CompletableFuture<R>> action) {
    return identify(
        caller,
        identity -> {
          AccessView view = access.view();
          Reason refusal = view.enabled() ? view.check(identity, wanted) : null;
          return refusal != null ? StoreFutures.refused(refusal) : action.apply(identity);
        });
  }

  /**
   * Runs a read with the permissions of {@code caller}.
   *
   * <p>The permission is checked before the read. If access control changes during the read, the
   * permission is checked again, because the values may have been written after the permission was
   * revoked.
   *
   * @param rejection the permission check, which returns the reason for refusal or null
   */
  @SuppressWarnings(
      "ReferenceEquality") // Views are immutable: an unchanged view needs no second check.
  public <R> CompletableFuture<R> read(
      Caller caller, Rejection rejection, Function<Identity, CompletableFuture<R>> read) {
    return identify(
        caller,
        identity -> {
          AccessView before = access.view();
          Reason refusal = before.enabled() ? rejection.of(before, identity) : null;
          if (refusal != null) {
            return StoreFutures.refused(refusal);
          }
          CompletableFuture<R> result = read.apply(identity);
          return result.isDone() && access.view() == before
              ? result
              : StoreFutures.then(result, value -> permitted(value, identity, rejection));
        });
  }

  private <R> CompletableFuture<R> permitted(R value, Identity identity, Rejection rejection) {
    Reason refusal = rejectionNow(identity, rejection);
    if (refusal == null) {
      return CompletableFuture.completedFuture(value);
    }
    switch (value) {
      case LongRangeResult unread -> unread.close();
      case RangeStream unread -> unread.close();
      default -> {
        // Other kinds of results hold no resources that need to be released.
      }
    }
    return StoreFutures.refused(refusal);
  }

  /**
   * Runs a permission check against the current state of access control. Returns the reason for
   * refusal, or null.
   */
  public @Nullable Reason rejectionNow(Identity identity, Rejection rejection) {
    AccessView view = access.view();
    return view.enabled() ? rejection.of(view, identity) : null;
  }

  /** The permission check of a request. */
  @FunctionalInterface
  public interface Rejection {
    /**
     * Checks the permissions of {@code identity} in {@code view}. Returns the reason for refusal,
     * or null.
     */
    @Nullable Reason of(AccessView view, Identity identity);
  }
}
