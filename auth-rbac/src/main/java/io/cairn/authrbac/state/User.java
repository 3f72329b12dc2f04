// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.Bytes;

/**
 * A user in memory.
 *
 * @param passwordSince the revision that added the user or last changed its password. This revision
 *     is not persisted, so it is 0 after the state has been loaded
 */
record User(UserRecord stored, long passwordSince) {
  /** The name of the administrator, and of the role that permits everything. */
  static final String ROOT = "root";

  /** The fixed memory overhead of a user, including the map node and a bcrypt hash. */
  private static final int USER_BYTES = 224;

  private static final int ROLE_BYTES = 8;

  User {
    // Role names are interned, because thousands of users may hold the same role.
    stored = stored.withRoles(stored.roles().stream().map(String::intern).toList());
  }

  /** The memory that is charged for this user. */
  long bytes() {
    return bytesOfUser(stored.name()) + stored.roles().stream().mapToLong(User::bytesOfGrant).sum();
  }

  /**
   * Estimates the memory used by a user. Each user name and role name counts twice, to allow for
   * the copy in table rows and responses.
   */
  static long bytesOfUser(String name) {
    return USER_BYTES + 2L * Bytes.utf8(name).length();
  }

  static long bytesOfGrant(String role) {
    return ROLE_BYTES + 2L * Bytes.utf8(role).length();
  }
}
