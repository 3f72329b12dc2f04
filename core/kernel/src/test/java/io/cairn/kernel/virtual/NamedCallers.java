// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.Logout;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Accepts every caller. A token is a user name, optionally followed by the access control revision
 * at which the token was issued, as in {@code ann@7}. The hash of a password is the reversed
 * password.
 */
public final class NamedCallers implements LoginAuthenticator {
  private static final IssuedTokens NO_TOKENS =
      new IssuedTokens() {
        @Override
        public void issued(String fingerprint, long index, UserRecord user) {
          // Tokens are names.
        }

        @Override
        public void ended(Logout logout) {
          // Names stay valid.
        }

        @Override
        public void clear() {
          // Names stay valid.
        }
      };

  /** Users and roles for a store that accepts every token. */
  public static KernelWorld.Guard guard() {
    return guard(Long.MAX_VALUE);
  }

  /** Users and roles that may take {@code bytesMax} of memory. */
  public static KernelWorld.Guard guard(long bytesMax) {
    return new KernelWorld.Guard(new RbacAccess(NO_TOKENS, bytesMax), new NamedCallers());
  }

  /** Returns a caller with this token. An empty string means no token. */
  public static Caller caller(String token) {
    return new Caller(token.isEmpty() ? null : token, null, false, false, Caller.Call.ENDLESS);
  }

  @Override
  public CompletionStage<Identity> identify(Caller caller, AccessView view) {
    String token = caller.token();
    if (token == null) {
      return CompletableFuture.completedFuture(Identity.ANONYMOUS);
    }
    int at = token.indexOf('@');
    return CompletableFuture.completedFuture(
        at < 0
            ? new Identity(token, view.revision())
            : new Identity(token.substring(0, at), Long.parseLong(token.substring(at + 1))));
  }

  @Override
  public CompletionStage<Login> login(
      Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
    UserRecord user = users.findUser(request.name());
    return user != null && user.password().toUtf8().equals(turned(request.password()))
        ? CompletableFuture.completedFuture(new Login.Token(request.name()))
        : CompletableFuture.failedFuture(new StoreException(new Reason.AuthenticationFailed()));
  }

  @Override
  public CompletionStage<String> hash(Caller caller, String password) {
    return CompletableFuture.completedFuture(turned(password));
  }

  @Override
  public long issuedAt(Caller caller) {
    return 0;
  }

  private static String turned(String password) {
    return new StringBuilder(password).reverse().toString();
  }
}
