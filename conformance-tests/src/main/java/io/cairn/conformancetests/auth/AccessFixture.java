// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.LoginAuthenticator;
import java.util.Optional;

/** Provides the access control implementation to test. */
@FunctionalInterface
public interface AccessFixture {
  /**
   * An access control instance and its authenticator.
   *
   * @param access an instance that accepts management commands and has not loaded any state yet
   */
  record Pair(AccessControl access, LoginAuthenticator authenticator) {}

  /**
   * A user name and password that the authenticator verifies against an external source, such as a
   * file.
   *
   * @param user any name but {@code root}
   */
  record Credentials(String user, String password) {
    /** Rejects the user {@code root}, which the kit cannot delete. */
    public Credentials {
      if (user.equals("root")) {
        throw new IllegalArgumentException(
            "the kit deletes the test user, so that user cannot be 'root'");
      }
    }
  }

  /**
   * Creates an access control instance and its authenticator. Each call returns a new pair that
   * shares no state with any other pair.
   */
  Pair open();

  /**
   * Returns credentials from the authenticator's external source, if it has one. The kit logs in
   * with them, but stores a different password for the user. A successful login thus proves that
   * the external source was consulted. By default there are no such credentials, and the kit logs
   * in with the stored password.
   */
  default Optional<Credentials> credentials() {
    return Optional.empty();
  }
}
