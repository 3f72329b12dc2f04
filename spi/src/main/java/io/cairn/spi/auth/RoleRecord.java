// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.KeyRange;
import java.util.List;

/**
 * A role as it is stored, in the form of etcd's message {@code authpb.Role}.
 *
 * @param name its name, not empty
 * @param permissions its permissions, ascending by key; none of kind {@link Kind#UNKNOWN}
 */
public record RoleRecord(String name, List<Permission> permissions) {
  private static final int NAME = 1;
  private static final int PERMISSIONS = 2;
  private static final int KIND = 1;
  private static final int KEY = 2;
  private static final int RANGE_END = 3;

  /** Copies the permissions. */
  public RoleRecord {
    permissions = List.copyOf(permissions);
  }

  /** Encodes this role for storage: first the name, then each permission. */
  public Bytes encode() {
    FieldWriter out = new FieldWriter().bytes(NAME, Bytes.utf8(name));
    permissions.forEach(permission -> write(permission, out));
    return out.encoded().compact();
  }

  /** Encodes one permission for storage. */
  public static Bytes encodePermission(Permission permission) {
    return write(permission, new FieldWriter()).encoded().compact();
  }

  private static FieldWriter write(Permission permission, FieldWriter out) {
    return out.message(
        PERMISSIONS,
        new FieldWriter()
            .number(KIND, numberOf(permission.kind()))
            .bytes(KEY, permission.range().key())
            .bytes(RANGE_END, permission.range().end()));
  }

  /**
   * Decodes the result of {@link #encodePermission}.
   *
   * @throws IllegalArgumentException if the bytes are not a permission
   */
  public static Permission decodePermission(Bytes stored) {
    List<Permission> found = new FieldReader(stored).messages(PERMISSIONS, RoleRecord::permission);
    if (found.isEmpty()) {
      throw new IllegalArgumentException("a permission was expected");
    }
    return found.getFirst();
  }

  /**
   * Decodes the stored form, skipping unknown fields.
   *
   * @throws IllegalArgumentException if the bytes are not a role
   */
  public static RoleRecord decode(Bytes stored) {
    FieldReader in = new FieldReader(stored);
    String name = in.string(NAME);
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a role has no name");
    }
    return new RoleRecord(name, in.messages(PERMISSIONS, RoleRecord::permission));
  }

  private static Permission permission(FieldReader in) {
    Kind kind = in.constant(KIND, Kind.values());
    if (kind == Kind.UNKNOWN) {
      throw new IllegalArgumentException("unknown permission type '" + in.number(KIND) + "'");
    }
    return new Permission(
        kind, new KeyRange(in.bytes(KEY).compact(), in.bytes(RANGE_END).compact()));
  }

  private static int numberOf(Kind kind) {
    return switch (kind) {
      case READ -> 0;
      case WRITE -> 1;
      case READWRITE -> 2;
      case UNKNOWN ->
          throw new IllegalArgumentException("cannot store a permission of unknown type");
    };
  }
}
