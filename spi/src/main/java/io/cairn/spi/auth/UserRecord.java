// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import java.util.List;

/**
 * A user as it is stored, in the form of etcd's message {@code authpb.User}.
 *
 * @param name its name, not empty
 * @param password the hash of the password, as bcrypt writes it; empty if the user has none
 * @param roles the names of its roles, ascending
 * @param noPassword whether the user cannot log in with a password
 */
public record UserRecord(String name, Bytes password, List<String> roles, boolean noPassword) {
  private static final int NAME = 1;
  private static final int PASSWORD = 2;
  private static final int ROLES = 3;
  private static final int OPTIONS = 4;
  private static final int NO_PASSWORD = 1;

  /** Copies the roles. */
  public UserRecord {
    roles = List.copyOf(roles);
  }

  /** Returns a copy of this user with the given roles. */
  public UserRecord withRoles(List<String> others) {
    return new UserRecord(name, password, others, noPassword);
  }

  /** Encodes this user for storage. */
  public Bytes encode() {
    return new FieldWriter()
        .bytes(NAME, Bytes.utf8(name))
        .bytes(PASSWORD, password)
        .strings(ROLES, roles)
        .message(OPTIONS, new FieldWriter().flag(NO_PASSWORD, noPassword))
        .encoded()
        .compact();
  }

  /**
   * Decodes the stored form, skipping unknown fields.
   *
   * @throws IllegalArgumentException if the bytes are not a user
   */
  public static UserRecord decode(Bytes stored) {
    FieldReader in = new FieldReader(stored);
    String name = in.string(NAME);
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a user has no name");
    }
    return new UserRecord(
        name,
        in.bytes(PASSWORD).compact(),
        in.strings(ROLES),
        in.message(OPTIONS).flag(NO_PASSWORD));
  }

  /** Returns a description that omits the password hash. */
  @Override
  public String toString() {
    return "UserRecord[name=" + name + ", roles=" + roles + ", noPassword=" + noPassword + "]";
  }
}
