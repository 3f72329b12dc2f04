// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletionStage;

/**
 * An authenticator for users with passwords. An access control implementation needs such an
 * authenticator to support user management (A7-A9).
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never; hashing runs on a lane of the authenticator.
 * <b>Failure.</b> Stages fail with {@link io.cairn.spi.store.StoreException}, in particular if the
 * hashing queue is full.
 */
@ThreadSafe
public interface LoginAuthenticator extends Authenticator {
  /** The maximum password length; bcrypt ignores further bytes. */
  int PASSWORD_BYTES_MAX = 72;

  /** The result of a successful login. */
  sealed interface Login {
    /** A token that is valid without being replicated. */
    record Token(String token) implements Login {
      /** Returns a description that omits the token. */
      @Override
      public String toString() {
        return "Token[]";
      }
    }

    /**
     * A token that must be replicated to every member. Once {@code command} has been applied, the
     * token is formed by appending the command's result to {@code secret}.
     *
     * @param secret the part of the token that only the client knows; {@code command} holds the
     *     secret's fingerprint (A8)
     * @param command the command to replicate; its password field holds the fingerprint
     */
    record Command(String secret, AuthRequest.Authenticate command) implements Login {
      /** Returns a description that omits the secret. */
      @Override
      public String toString() {
        return "Command[" + command + "]";
      }
    }
  }

  /**
   * Checks the password of {@code request} against {@code users}. If the caller disconnects, the
   * check may be abandoned.
   */
  CompletionStage<Login> login(
      Caller caller, AuthRequest.Authenticate request, AccessDirectory users);

  /**
   * Hashes a password of at most {@link #PASSWORD_BYTES_MAX} bytes in UTF-8, for {@link
   * UserRecord#password}.
   */
  CompletionStage<String> hash(Caller caller, String password);

  /**
   * The log index of the command that issued the caller's token; 0 if no command issued the token.
   * Before calling {@link #identify}, the store waits until this member has applied that index. The
   * store stops waiting if it learns that the log has no such entry.
   */
  long issuedAt(Caller caller);
}
