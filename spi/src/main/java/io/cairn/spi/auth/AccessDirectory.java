// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the access control state, in which users and roles can be looked up. If an
 * {@link AccessControl} lets clients manage users and roles, its views implement this interface
 * (A3).
 */
@ThreadSafe
public interface AccessDirectory extends AccessView {
  /** Returns the user with the given name, or null if there is none. */
  @Nullable UserRecord findUser(String name);

  /** Returns the role with the given name, or null if there is none. */
  @Nullable RoleRecord findRole(String name);

  /** Whether a role with the given name exists. */
  default boolean hasRole(String name) {
    return findRole(name) != null;
  }

  /**
   * Returns the lowest auth revision that a valid token of {@code user} can have (A9). The value
   * must be high enough to reject all tokens that were issued before the user was created, before
   * the password was changed, or before access control was last disabled. The result may differ
   * between members, so it must not affect how an entry is applied.
   */
  default long credentialsSince(String user) {
    return revision();
  }

  /** The names of all users, in byte order. */
  List<String> listUsers();

  /** The names of all roles, in byte order. */
  List<String> listRoles();
}
