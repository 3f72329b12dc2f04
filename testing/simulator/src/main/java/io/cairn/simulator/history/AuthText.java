// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.KeyRange;
import java.util.Locale;

/**
 * A human-readable text format for changes to users and roles. Passwords and tokens are left out:
 * they do not affect the stored state.
 *
 * <pre>
 * enable                   disable                   login USER
 * user-add USER            user-delete USER          user-password USER
 * role-add ROLE            role-delete ROLE
 * grant USER ROLE          revoke USER ROLE
 * permit ROLE read|write|readwrite RANGE             forbid ROLE RANGE
 * </pre>
 */
final class AuthText {
  private AuthText() {}

  static String format(AuthRequest change) {
    return switch (change) {
      case AuthRequest.Enable _ -> "enable";
      case AuthRequest.Disable _ -> "disable";
      case AuthRequest.Authenticate login -> "login " + login.name();
      case AuthRequest.UserAdd user -> "user-add " + user.name();
      case AuthRequest.UserDelete(String user) -> "user-delete " + user;
      case AuthRequest.UserChangePassword user -> "user-password " + user.name();
      case AuthRequest.UserGrantRole(String user, String role) -> "grant " + user + " " + role;
      case AuthRequest.UserRevokeRole(String user, String role) -> "revoke " + user + " " + role;
      case AuthRequest.RoleAdd(String role) -> "role-add " + role;
      case AuthRequest.RoleDelete(String role) -> "role-delete " + role;
      case AuthRequest.RoleGrantPermission(String role, Permission(var kind, KeyRange range)) ->
          "permit %s %s %s"
              .formatted(role, kind.name().toLowerCase(Locale.ROOT), CallText.range(range));
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          "forbid " + role + " " + CallText.range(range);
      case AuthRequest.RoleGrantPermission _,
          AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          throw new IllegalArgumentException("the request is read-only: " + change);
    };
  }

  static AuthRequest parse(Words words) {
    String verb = words.next();
    return switch (verb) {
      case "enable" -> new AuthRequest.Enable();
      case "disable" -> new AuthRequest.Disable();
      case "login" -> new AuthRequest.Authenticate(words.next(), "");
      case "user-add" -> new AuthRequest.UserAdd(words.next(), "", false);
      case "user-delete" -> new AuthRequest.UserDelete(words.next());
      case "user-password" -> new AuthRequest.UserChangePassword(words.next(), "");
      case "grant" -> new AuthRequest.UserGrantRole(words.next(), words.next());
      case "revoke" -> new AuthRequest.UserRevokeRole(words.next(), words.next());
      case "role-add" -> new AuthRequest.RoleAdd(words.next());
      case "role-delete" -> new AuthRequest.RoleDelete(words.next());
      case "permit" -> {
        String role = words.next();
        Permission.Kind kind = Permission.Kind.valueOf(words.next().toUpperCase(Locale.ROOT));
        yield new AuthRequest.RoleGrantPermission(
            role, new Permission(kind, CallText.range(words.next())));
      }
      case "forbid" ->
          new AuthRequest.RoleRevokePermission(words.next(), CallText.range(words.next()));
      default -> throw words.malformed("unknown auth command '" + verb + "'");
    };
  }
}
