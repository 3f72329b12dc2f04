// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;

/**
 * A role as it is stored, in the form of etcd's message {@code authpb.Role}.
 *
 * @param name its name, not empty
 * @param permissions its permissions, ascending by key; none of kind {@link Kind#UNKNOWN}
 */
public record RoleRecord(String name, List<Permission> permissions) {
  private static final int NAME = 0x0a;
  private static final int PERMISSIONS = 0x12;
  private static final int KIND = 0x08;
  private static final int KEY = 0x12;
  private static final int RANGE_END = 0x1a;

  /** Copies the permissions. */
  public RoleRecord {
    permissions = List.copyOf(permissions);
  }

  /** Encodes this role for storage: first the name, then each permission. */
  public Bytes encode() {
    FieldWriter out = new FieldWriter().bytes(NAME >>> 3, Bytes.utf8(name));
    permissions.forEach(permission -> write(permission, out));
    return out.finish();
  }

  /** Encodes one permission for storage. */
  public static Bytes encodePermission(Permission permission) {
    return write(permission, new FieldWriter()).finish();
  }

  private static FieldWriter write(Permission permission, FieldWriter out) {
    return out.message(
        PERMISSIONS >>> 3,
        new FieldWriter()
            .number(KIND >>> 3, numberOf(permission.kind()))
            .bytes(KEY >>> 3, permission.range().key())
            .bytes(RANGE_END >>> 3, permission.range().end())
            .finish());
  }

  /**
   * Decodes the result of {@link #encodePermission}.
   *
   * @throws IllegalArgumentException if the bytes are not a permission
   */
  public static Permission decodePermission(Bytes stored) {
    WireCursor in = new WireCursor(stored);
    if (in.tag() != PERMISSIONS) {
      throw in.malformed("a permission was expected");
    }
    return permission(new WireCursor(in.bytes()));
  }

  /**
   * Decodes the stored form, skipping unknown fields.
   *
   * @throws IllegalArgumentException if the bytes are not a role
   */
  public static RoleRecord decode(Bytes stored) {
    WireCursor in = new WireCursor(stored);
    String name = "";
    List<Permission> permissions = new ArrayList<>();
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case NAME -> name = in.bytes().toUtf8();
        case PERMISSIONS -> permissions.add(permission(new WireCursor(in.bytes())));
        default -> in.skip(tag);
      }
    }
    if (name.isEmpty()) {
      throw in.malformed("a role has no name");
    }
    return new RoleRecord(name, permissions);
  }

  private static Permission permission(WireCursor in) {
    Kind kind = Kind.READ;
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case KIND -> kind = kindOf(in);
        case KEY -> key = in.bytes().compact();
        case RANGE_END -> end = in.bytes().compact();
        default -> in.skip(tag);
      }
    }
    return new Permission(kind, new KeyRange(key, end));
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

  private static Kind kindOf(WireCursor in) {
    long number = in.varint();
    if (number < 0 || number > 2) {
      throw in.malformed("unknown permission type '" + number + "'");
    }
    return number == 0 ? Kind.READ : number == 1 ? Kind.WRITE : Kind.READWRITE;
  }
}
