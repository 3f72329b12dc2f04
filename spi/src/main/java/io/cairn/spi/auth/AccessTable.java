// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * How users and roles are stored (A6). The values have the format of etcd's database, so that
 * backups can be exchanged.
 *
 * <table>
 *   <caption>The rows</caption>
 *   <tr><th>key</th><th>value</th></tr>
 *   <tr><td>{@code e}</td><td>1 if authentication is enabled; absent or 0 if not</td></tr>
 *   <tr><td>{@code v}</td><td>the auth revision, 8 bytes, big endian; a missing row means revision
 * 1</td></tr>
 *   <tr><td>{@code u} and the user's name</td><td>a {@link UserRecord}</td></tr>
 *   <tr><td>{@code r} and the role's name</td><td>a {@link RoleRecord}</td></tr>
 * </table>
 *
 * <p>In a key, a name of more than {@value #NAME_BYTES_MAX} bytes is replaced by its SHA-256. Such
 * a key begins with {@code U} or {@code R}. The values hold the whole name.
 */
public final class AccessTable {
  /** The table of users and roles. */
  public static final Table TABLE = new Table("auth", KeyOrder.ANY);

  /** The key of the row that says whether authentication is enabled. */
  public static final Bytes ENABLED = Bytes.utf8("e");

  /** The key of the row that stores the auth revision. */
  public static final Bytes REVISION = Bytes.utf8("v");

  private static final int NAME_BYTES_MAX = 200;

  /** The kinds of rows. */
  public enum Kind {
    /** A row that stores a setting: the enabled flag or the auth revision. */
    SETTING,
    /** A user. */
    USER,
    /** A role. */
    ROLE
  }

  private AccessTable() {}

  /** Returns the kind of row that is stored under {@code key}. */
  public static Kind kindOf(Bytes key) {
    if (key.equals(ENABLED) || key.equals(REVISION)) {
      return Kind.SETTING;
    }
    return switch (key.isEmpty() ? 0 : key.byteAt(0)) {
      case 'u', 'U' -> Kind.USER;
      case 'r', 'R' -> Kind.ROLE;
      default -> throw new IllegalArgumentException("'" + key + "' is not a key of table 'auth'");
    };
  }

  /** Returns the row key under which a user is stored. */
  public static Bytes userKey(String name) {
    return key('u', 'U', name);
  }

  /** Returns the row key under which a role is stored. */
  public static Bytes roleKey(String name) {
    return key('r', 'R', name);
  }

  /** Returns a mutation that stores whether authentication is enabled. */
  public static Mutation putEnabled(boolean enabled) {
    return new Mutation.Put(TABLE, ENABLED, Bytes.of(new byte[] {(byte) (enabled ? 1 : 0)}));
  }

  /** Returns a mutation that stores the auth revision. */
  public static Mutation putRevision(long revision) {
    return new Mutation.Put(
        TABLE, REVISION, Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(revision).array()));
  }

  /** Returns a mutation that stores a user. */
  public static Mutation put(UserRecord user) {
    return new Mutation.Put(TABLE, userKey(user.name()), user.encode());
  }

  /** Returns a mutation that stores a role. */
  public static Mutation put(RoleRecord role) {
    return new Mutation.Put(TABLE, roleKey(role.name()), role.encode());
  }

  private static Bytes key(char kind, char hashed, String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    boolean isLong = text.length > NAME_BYTES_MAX;
    byte[] rest = isLong ? sha256(text) : text;
    byte[] key = new byte[1 + rest.length];
    key[0] = (byte) (isLong ? hashed : kind);
    System.arraycopy(rest, 0, key, 1, rest.length);
    return Bytes.of(key);
  }

  private static byte[] sha256(byte[] text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the Java runtime does not provide SHA-256", e);
    }
  }
}
