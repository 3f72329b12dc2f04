// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.AuthRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A login that a login plugin has accepted, in the form in which it is replicated.
 *
 * <p>The login is encoded as an authenticate command with an empty user name. The command's second
 * field holds the fingerprint, the user and the roles. No user has an empty name, so a member that
 * does not know this form refuses the command. The refusal does not cause members to diverge,
 * because tokens are not part of the state.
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
   * Decodes a plugin login from the fields of an authenticate command. Returns null if the command
   * logs in a stored user.
   */
  static @Nullable AccountLogin of(String name, String field) {
    List<String> parts = List.of(field.split(SEPARATOR, -1));
    return !name.isEmpty() || parts.size() < 2
        ? null
        : new AccountLogin(
            parts.getFirst(), new Account(parts.get(1), parts.subList(2, parts.size())));
  }
}
