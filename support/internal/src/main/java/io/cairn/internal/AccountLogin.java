// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.AuthRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A login that a {@link PasswordCheck} has accepted.
 *
 * <p>{@link LoginAuthenticator} and {@link AccessControl} see the login as a {@link #request},
 * because a further case of {@link AuthRequest} would break their implementations.
 *
 * @param fingerprint identifies the token
 */
public record AccountLogin(String fingerprint, Account account) {
  private static final String SEPARATOR = "\0";

  /** Returns the login that {@code request} holds, or nothing if a user of the store logs in. */
  public static Optional<AccountLogin> findIn(AuthRequest.Authenticate request) {
    List<String> parts = List.of(request.password().split(SEPARATOR, -1));
    return !request.name().isEmpty() || parts.size() < 2
        ? Optional.empty()
        : Optional.of(
            new AccountLogin(
                parts.getFirst(), new Account(parts.get(1), parts.subList(2, parts.size()))));
  }

  /**
   * Returns a request whose password field holds this login. Its user name is empty, so an access
   * control that does not know accounts refuses it.
   */
  public AuthRequest.Authenticate request() {
    List<String> parts = new ArrayList<>(List.of(fingerprint, account.user()));
    parts.addAll(account.roles());
    return new AuthRequest.Authenticate("", String.join(SEPARATOR, parts));
  }
}
