// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Checks the passwords of accounts that are kept outside the store. Cairn issues the tokens.
 *
 * <p>The checks of a server are called in the order of their plugins' names, until a check accepts
 * the login. Checks are never called for a user that exists in the store, and cannot log a client
 * in as such a user.
 *
 * <ul>
 *   <li>L1 The correct name and password of an account always return that account.
 *   <li>L2 A wrong password or an unknown name returns no account.
 *   <li>L3 Names and passwords are data. No character in them has a special meaning or causes an
 *       exception.
 * </ul>
 *
 * <p><b>Threads.</b> One lane calls all checks. <b>Blocking.</b> A check may block, but it delays
 * other logins and therefore needs a timeout.
 */
@ThreadSafe
@FunctionalInterface
public interface PasswordCheck {
  /**
   * An account that has logged in.
   *
   * @param user the name that the log and the audit log show
   * @param roles the names of roles in the store. The account has these roles until its token
   *     expires
   */
  record Account(String user, List<String> roles) {
    private static final int CHARACTERS_MAX = 16_384;

    /** Sorts the roles, and checks the names. */
    public Account {
      roles = roles.stream().distinct().sorted().toList();
      String all = user + String.join(",", roles);
      if (user.isEmpty()
          || all.length() > CHARACTERS_MAX
          || all.indexOf(0) >= 0
          || !StandardCharsets.UTF_8.newEncoder().canEncode(all)) {
        throw new IllegalArgumentException(
            ("an account needs a user name; the user and role names must be valid Unicode"
                    + " without a zero character and have at most %d characters in total")
                .formatted(CHARACTERS_MAX));
      }
    }
  }

  /**
   * Returns the account, or nothing if the name is unknown or the password is wrong.
   *
   * @throws IOException if the accounts cannot be read; the server logs the message, so it must not
   *     contain the password
   */
  Optional<Account> check(String name, String password) throws IOException;
}
