// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import static io.cairn.kernel.command.MessageWriter.bytesSize;
import static io.cairn.kernel.command.MessageWriter.numberSize;
import static io.cairn.kernel.command.MessageWriter.textSize;

import io.cairn.spi.auth.AccountLogin;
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

  /** The encoded options for a user without a password. Protobuf field 1 is set to true. */
  private static final Bytes NO_PASSWORD = Bytes.of(new byte[] {0x08, 1});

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

  static int size(AuthRequest request) {
    int size = 0;
    @Nullable Bytes[] fields = fields(request);
    for (int i = 0; i < fields.length; i++) {
      Bytes field = fields[i];
      size =
          Math.addExact(size, field == null ? 0 : MessageWriter.messageSize(i + 1, field.length()));
    }
    return size;
  }

  static int size(AccountLogin login) {
    int size = textSize(1, login.fingerprint()) + textSize(2, login.account().user());
    for (String role : login.account().roles()) {
      size += MessageWriter.messageSize(3, Bytes.utf8(role).length());
    }
    return size;
  }

  static int size(List<AuthRequest> requests) {
    return requests.stream()
        .mapToInt(request -> MessageWriter.messageSize(number(request), size(request)))
        .reduce(0, Math::addExact);
  }

  /** Writes the requests in order, each under the field number that it has in an envelope. */
  static void write(MessageWriter out, List<AuthRequest> requests) {
    for (AuthRequest request : requests) {
      out.open(number(request), size(request));
      write(out, request);
    }
  }

  static void write(MessageWriter out, AccountLogin login) {
    out.text(1, login.fingerprint());
    out.text(2, login.account().user());
    login.account().roles().forEach(role -> out.presentBytes(3, Bytes.utf8(role)));
  }

  static void write(MessageWriter out, AuthRequest request) {
    @Nullable Bytes[] fields = fields(request);
    for (int i = 0; i < fields.length; i++) {
      Bytes field = fields[i];
      if (field != null) {
        out.presentBytes(i + 1, field);
      }
    }
  }

  /**
   * The fields of the message in order, starting with field 1; an element is null if its field is
   * not set.
   */
  private static @Nullable Bytes[] fields(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Enable _, AuthRequest.Disable _ -> of();
      case AuthRequest.Authenticate(String name, String fingerprint) ->
          of(text(name), null, text(fingerprint));
      case AuthRequest.UserAdd(String name, String hash, boolean noPassword) ->
          of(text(name), null, noPassword ? NO_PASSWORD : null, text(hash));
      case AuthRequest.UserDelete(String name) -> of(text(name));
      case AuthRequest.UserChangePassword(String name, String hash) ->
          of(text(name), null, text(hash));
      case AuthRequest.UserGrantRole(String user, String role) -> of(text(user), text(role));
      case AuthRequest.UserRevokeRole(String user, String role) -> of(text(user), text(role));
      case AuthRequest.RoleAdd(String name) -> of(text(name));
      case AuthRequest.RoleDelete(String name) -> of(text(name));
      case AuthRequest.RoleGrantPermission(String role, @Nullable Permission permission) ->
          of(text(role), permission == null ? null : encode(permission));
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          of(text(role), range.key(), range.end());
      case AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          throw readsOnly(request);
    };
  }

  private static @Nullable Bytes[] of(@Nullable Bytes... fields) {
    return fields;
  }

  private static @Nullable Bytes text(String text) {
    return text.isEmpty() ? null : Bytes.utf8(text);
  }

  private static Bytes encode(Permission permission) {
    int kind =
        switch (permission.kind()) {
          case READ -> 0;
          case WRITE -> 1;
          case READWRITE -> 2;
          case UNKNOWN -> CommandBodies.UNKNOWN;
        };
    KeyRange range = permission.range();
    MessageWriter out =
        new MessageWriter(
            numberSize(1, kind) + bytesSize(2, range.key()) + bytesSize(3, range.end()));
    out.number(1, kind);
    out.bytes(2, range.key());
    out.bytes(3, range.end());
    return out.finish();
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
            first, permission == null ? null : permission(new WireCursor(permission)));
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
      requests.add(read(CommandCodec.delimitedField(in), new WireCursor(in.bytes())));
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
        default -> throw CommandCodec.unexpected(in, tag);
      }
    }
    return new AccountLogin(fingerprint, new Account(user, roles));
  }

  private static Permission permission(WireCursor in) {
    long kind = 0;
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> kind = in.varint();
        case 0x12 -> key = in.bytes();
        case 0x1a -> end = in.bytes();
        default -> throw CommandCodec.unexpected(in, tag);
      }
    }
    return new Permission(
        kind == 0 ? Kind.READ : kind == 1 ? Kind.WRITE : kind == 2 ? Kind.READWRITE : Kind.UNKNOWN,
        new KeyRange(key, end));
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
