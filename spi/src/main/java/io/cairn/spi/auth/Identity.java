// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import java.util.List;

/**
 * The identity of an authenticated or anonymous caller.
 *
 * @param user the user's name, empty for an anonymous caller
 * @param revision the auth revision at which the credential was issued; 0 if there is none
 * @param roles names of roles that the credential itself grants, in addition to the user's roles;
 *     ascending, without duplicates
 */
public record Identity(String user, long revision, List<String> roles) {
  /** A caller without credentials. */
  public static final Identity ANONYMOUS = new Identity("", 0);

  /** Copies the roles. */
  public Identity {
    roles = List.copyOf(roles);
  }

  /** The identity of a caller whose credential grants no roles. */
  public Identity(String user, long revision) {
    this(user, revision, List.of());
  }
}
