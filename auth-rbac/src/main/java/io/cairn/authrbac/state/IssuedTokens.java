// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;

/**
 * A listener that is called on the apply lane when commands issue tokens. It never affects the
 * replicated state.
 */
@ThreadSafe
public interface IssuedTokens {
  /**
   * Called when the log entry at {@code index} has issued a token to {@code user}. If {@code user}
   * has no password, the account was authenticated by a login plugin.
   */
  void issued(String fingerprint, long index, UserRecord user);

  /** Invalidates the token that {@code logout} names, if there is one. */
  void ended(Logout logout);

  /** Invalidates all tokens issued so far. */
  void clear();

  /**
   * Signals that authentication is enabled, so that the implementation can prepare for logins. Does
   * nothing by default.
   */
  default void expectLogins() {}
}
