// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;

/**
 * A provider that issues no tokens. It is used when callers are identified only by their
 * certificates.
 */
final class NoTokens implements Tokens {
  @Override
  public CompletableFuture<Identity> identify(Caller caller, String token, AccessDirectory users) {
    return new TokenRefusal(TokenRefusal.Why.NO_TOKENS).asFuture();
  }

  @Override
  public Login issue(String user, AccessDirectory users) {
    throw new StoreException(new Reason.AuthenticationFailed());
  }

  @Override
  public Login issue(Account account, AccessDirectory users) {
    return issue(account.user(), users);
  }
}
