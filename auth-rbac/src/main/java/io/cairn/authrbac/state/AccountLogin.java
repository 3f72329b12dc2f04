// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.AuthRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated form of a login that was accepted by a plugin.
 *
 * <p>The login is encoded as an authenticate command with an empty user name. The command's
 * password field holds the fingerprint, the user and the roles. No user has an empty name, so the
 * command is refused by any member that does not support this encoding. The refusal does not cause
 * members to diverge, because tokens are not part of the replicated state.
 *
 * @param fingerprint identifies the token
 */
public record AccountLogin(String fingerprint, Account account) {
  private static final String SEPARATOR = "\0";

  /** The command to replicate. */
  public AuthRequest.Authenticate command() {
    List<String> parts = new ArrayList<>(List.of(fingerprint, account.user()));
    parts.addAll(account.roles());
    return new AuthRequest.Authenticate("", String.join(SEPARATOR, parts));
  }

  /**
   * Decodes an authenticate command for a login that a plugin accepted. Returns null if the command
   * is an ordinary login by one of the store's own users.
   */
  static @Nullable AccountLogin of(String name, String field) {
    List<String> parts = List.of(field.split(SEPARATOR, -1));
    return !name.isEmpty() || parts.size() < 2
        ? null
        : new AccountLogin(
            parts.getFirst(), new Account(parts.get(1), parts.subList(2, parts.size())));
  }
}
