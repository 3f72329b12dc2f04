// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletableFuture;

/** Issues and verifies one kind of token. */
@ThreadSafe
interface Tokens {
  /**
   * Verifies {@code token} and returns its identity. The result fails with a {@link TokenRefusal}
   * if the token is invalid.
   */
  CompletableFuture<Identity> identify(Caller caller, String token, AccessDirectory users);

  /** Creates a token for a user that has logged in. */
  Login issue(String user, AccessDirectory users);

  /** Creates a token for an account that a login plugin has authenticated. */
  Login issue(Account account, AccessDirectory users);

  /** The log index of the command that issued {@code token}; 0 if no command issued the token. */
  default long issuedAt(String token) {
    return 0;
  }
}
