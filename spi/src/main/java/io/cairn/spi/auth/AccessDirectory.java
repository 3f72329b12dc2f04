// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable state of access control that exposes its users and roles. The view of every
 * manageable {@link AccessControl} implements this interface (A3).
 */
@ThreadSafe
public interface AccessDirectory extends AccessView {
  /** The user of that name, or null. */
  @Nullable UserRecord findUser(String name);

  /** The role of that name, or null. */
  @Nullable RoleRecord findRole(String name);

  /** Whether a role of that name exists. */
  default boolean hasRole(String name) {
    return findRole(name) != null;
  }

  /**
   * The oldest auth revision whose tokens can still be valid for a user (A9). This revision is
   * never earlier than the user's creation, the user's last password change, or the last time
   * access control was disabled. The result may differ between members, so it must not affect how
   * an entry is applied.
   */
  default long credentialsSince(String user) {
    return revision();
  }

  /** The names of all users, in byte order. */
  List<String> listUsers();

  /** The names of all roles, in byte order. */
  List<String> listRoles();
}
