// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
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
  private static final int NAME = 0x0a;
  private static final int PASSWORD = 0x12;
  private static final int ROLES = 0x1a;
  private static final int OPTIONS = 0x22;
  private static final int NO_PASSWORD = 0x08;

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
    FieldWriter out =
        new FieldWriter().bytes(NAME >>> 3, Bytes.utf8(name)).bytes(PASSWORD >>> 3, password);
    for (String role : roles) {
      out.message(ROLES >>> 3, Bytes.utf8(role));
    }
    Bytes options = new FieldWriter().number(NO_PASSWORD >>> 3, noPassword ? 1 : 0).finish();
    return out.message(OPTIONS >>> 3, options).finish();
  }

  /**
   * Decodes the stored form, skipping unknown fields.
   *
   * @throws IllegalArgumentException if the bytes are not a user
   */
  public static UserRecord decode(Bytes stored) {
    WireCursor in = new WireCursor(stored);
    String name = "";
    Bytes password = Bytes.EMPTY;
    List<String> roles = new ArrayList<>();
    boolean noPassword = false;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case NAME -> name = in.bytes().toUtf8();
        case PASSWORD -> password = in.bytes().compact();
        case ROLES -> roles.add(in.bytes().toUtf8());
        case OPTIONS -> {
          WireCursor options = new WireCursor(in.bytes());
          while (options.hasMore()) {
            int option = options.tag();
            if (option == NO_PASSWORD) {
              noPassword = options.bool();
            } else {
              options.skip(option);
            }
          }
        }
        default -> in.skip(tag);
      }
    }
    if (name.isEmpty()) {
      throw in.malformed("a user has no name");
    }
    return new UserRecord(name, password, roles, noPassword);
  }

  /** Returns a description that omits the password hash. */
  @Override
  public String toString() {
    return "UserRecord[name=" + name + ", roles=" + roles + ", noPassword=" + noPassword + "]";
  }
}
