// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.AccountLogin;
import io.cairn.internal.MessageWriter;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protobuf messages of commands about users and roles, with etcd's field numbers. A password
 * hash or token fingerprint is stored in a separate field, never in the password field.
 */
final class AuthBodies {
  private static final int ENABLE = 1000;
  private static final int DISABLE = 1011;
  private static final int AUTHENTICATE = 1012;
  private static final int USER_ADD = 1100;
  private static final int USER_DELETE = 1101;
  private static final int USER_CHANGE_PASSWORD = 1103;
  private static final int USER_GRANT_ROLE = 1104;
  private static final int USER_REVOKE_ROLE = 1105;
  private static final int ROLE_ADD = 1200;
  private static final int ROLE_DELETE = 1201;
  private static final int ROLE_GRANT_PERMISSION = 1203;
  private static final int ROLE_REVOKE_PERMISSION = 1204;

  private static final int FIELDS = 4;

  private AuthBodies() {}

  /** Whether {@code number} is in the range of field numbers that auth commands use. */
  static boolean has(int number) {
    return number >= ENABLE && number <= ROLE_REVOKE_PERMISSION;
  }

  static int number(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Enable _ -> ENABLE;
      case AuthRequest.Disable _ -> DISABLE;
      case AuthRequest.Authenticate _ -> AUTHENTICATE;
      case AuthRequest.UserAdd _ -> USER_ADD;
      case AuthRequest.UserDelete _ -> USER_DELETE;
      case AuthRequest.UserChangePassword _ -> USER_CHANGE_PASSWORD;
      case AuthRequest.UserGrantRole _ -> USER_GRANT_ROLE;
      case AuthRequest.UserRevokeRole _ -> USER_REVOKE_ROLE;
      case AuthRequest.RoleAdd _ -> ROLE_ADD;
      case AuthRequest.RoleDelete _ -> ROLE_DELETE;
      case AuthRequest.RoleGrantPermission _ -> ROLE_GRANT_PERMISSION;
      case AuthRequest.RoleRevokePermission _ -> ROLE_REVOKE_PERMISSION;
      case AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          throw readsOnly(request);
    };
  }

  /** Writes the requests in order, each under the field number that it has in an envelope. */
  static void write(MessageWriter out, List<AuthRequest> requests) {
    for (AuthRequest request : requests.reversed()) {
      long end = out.size();
      write(out, request);
      out.message(number(request), end);
    }
  }

  static void write(MessageWriter out, AccountLogin login) {
    out.texts(3, login.account().roles());
    out.text(2, login.account().user());
    out.text(1, login.fingerprint());
  }

  static void write(MessageWriter out, AuthRequest request) {
    long end = out.size();
    switch (request) {
      case AuthRequest.Enable _, AuthRequest.Disable _ -> {
        // These messages have no fields.
      }
      case AuthRequest.Authenticate(String name, String fingerprint) ->
          write(out, name, 3, fingerprint);
      case AuthRequest.UserAdd(String name, String hash, boolean noPassword) -> {
        out.text(4, hash);
        if (noPassword) {
          long options = out.size();
          out.flag(1, true);
          out.message(3, options);
        }
        out.text(1, name);
      }
      case AuthRequest.UserDelete(String name) -> out.text(1, name);
      case AuthRequest.UserChangePassword(String name, String hash) -> write(out, name, 3, hash);
      case AuthRequest.UserGrantRole(String user, String role) -> write(out, user, 2, role);
      case AuthRequest.UserRevokeRole(String user, String role) -> write(out, user, 2, role);
      case AuthRequest.RoleAdd(String name) -> out.text(1, name);
      case AuthRequest.RoleDelete(String name) -> out.text(1, name);
      case AuthRequest.RoleGrantPermission(String role, @Nullable Permission permission) -> {
        if (permission != null) {
          out.bytes(3, permission.range().end());
          out.bytes(2, permission.range().key());
          out.constant(1, permission.kind());
          out.message(2, end);
        }
        out.text(1, role);
      }
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) -> {
        out.presentBytes(3, range.end());
        out.presentBytes(2, range.key());
        out.text(1, role);
      }
      default -> throw readsOnly(request);
    }
  }

  /** Writes a message that has a name in field 1, and one more text. */
  private static void write(MessageWriter out, String name, int field, String text) {
    out.text(field, text);
    out.text(1, name);
  }

  /** Decodes the auth command that has the given field number. */
  static AuthRequest read(int number, WireCursor in) {
    @Nullable Bytes[] fields = new Bytes[FIELDS + 1];
    while (in.hasMore()) {
      int tag = in.tag();
      if ((tag & 7) != 2 || tag >>> 3 > FIELDS) {
        throw CommandCodec.unexpected(in, tag);
      }
      fields[tag >>> 3] = in.bytes();
    }
    String first = text(fields[1]);
    return switch (number) {
      case ENABLE -> new AuthRequest.Enable();
      case DISABLE -> new AuthRequest.Disable();
      case AUTHENTICATE -> new AuthRequest.Authenticate(first, text(fields[3]));
      case USER_ADD -> new AuthRequest.UserAdd(first, text(fields[4]), fields[3] != null);
      case USER_DELETE -> new AuthRequest.UserDelete(first);
      case USER_CHANGE_PASSWORD -> new AuthRequest.UserChangePassword(first, text(fields[3]));
      case USER_GRANT_ROLE -> new AuthRequest.UserGrantRole(first, text(fields[2]));
      case USER_REVOKE_ROLE -> new AuthRequest.UserRevokeRole(first, text(fields[2]));
      case ROLE_ADD -> new AuthRequest.RoleAdd(first);
      case ROLE_DELETE -> new AuthRequest.RoleDelete(first);
      case ROLE_GRANT_PERMISSION -> {
        Bytes permission = fields[2];
        yield new AuthRequest.RoleGrantPermission(
            first, permission == null ? null : permission(WireCursor.strict(permission)));
      }
      case ROLE_REVOKE_PERMISSION ->
          new AuthRequest.RoleRevokePermission(
              first, new KeyRange(bytes(fields[2]), bytes(fields[3])));
      default -> throw in.malformed("this member does not support command type '" + number + "'");
    };
  }

  static List<AuthRequest> readAll(WireCursor in) {
    List<AuthRequest> requests = new ArrayList<>();
    while (in.hasMore()) {
      requests.add(read(CommandCodec.delimitedField(in), WireCursor.strict(in.bytes())));
    }
    return requests;
  }

  static Command.ReplacePermissions readReplacement(WireCursor in) {
    var grant = (AuthRequest.RoleGrantPermission) read(ROLE_GRANT_PERMISSION, in);
    Permission permission = grant.permission();
    if (permission == null) {
      throw in.malformed("a replacement without a permission");
    }
    return new Command.ReplacePermissions(grant.role(), permission);
  }

  static AccountLogin readLogin(WireCursor in) {
    String fingerprint = "";
    String user = "";
    List<String> roles = new ArrayList<>();
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x0a -> fingerprint = in.bytes().toUtf8();
        case 0x12 -> user = in.bytes().toUtf8();
        case 0x1a -> roles.add(in.bytes().toUtf8());
        default -> in.skip(tag);
      }
    }
    return new AccountLogin(fingerprint, new Account(user, roles));
  }

  private static Permission permission(WireCursor in) {
    Kind kind = Kind.READ;
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> kind = in.constant(Kind.values());
        case 0x12 -> key = in.bytes();
        case 0x1a -> end = in.bytes();
        default -> in.skip(tag);
      }
    }
    return new Permission(kind, new KeyRange(key, end));
  }

  private static Bytes bytes(@Nullable Bytes field) {
    return field == null ? Bytes.EMPTY : field;
  }

  private static String text(@Nullable Bytes field) {
    return bytes(field).toUtf8();
  }

  private static IllegalArgumentException readsOnly(AuthRequest request) {
    return new IllegalArgumentException("'" + request + "' is read-only and cannot be proposed");
  }
}
