// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import io.cairn.spi.auth.PasswordCheck;

/** Provides the password check to test. */
@FunctionalInterface
public interface LoginFixture {
  /**
   * A password check, and the credentials of one account that it accepts.
   *
   * @param password the account's password, which must have at least two characters and fewer than
   *     64 bytes
   */
  record Subject(PasswordCheck check, String name, String password) {}

  /** Creates the password check under test. The kit calls this method once for each test. */
  Subject open();
}
