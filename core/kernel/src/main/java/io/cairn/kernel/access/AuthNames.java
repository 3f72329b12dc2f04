// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import io.cairn.spi.store.AuthRequest;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Validates the names and passwords in auth requests. */
final class AuthNames {
  private AuthNames() {}

  /**
   * Whether all strings of the request can be encoded as UTF-8. An unpaired surrogate would be
   * encoded as a question mark, so the command would name a different user or role.
   */
  static boolean areUnicode(AuthRequest request) {
    return strings(request).allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode);
  }

  private static Stream<String> strings(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Authenticate(String name, String password) -> Stream.of(name, password);
      case AuthRequest.UserAdd add -> Stream.of(add.name(), add.password());
      case AuthRequest.UserChangePassword(String name, String password) ->
          Stream.of(name, password);
      case AuthRequest.UserDelete(String name) -> Stream.of(name);
      case AuthRequest.UserGrantRole(String user, String role) -> Stream.of(user, role);
      case AuthRequest.UserRevokeRole(String user, String role) -> Stream.of(user, role);
      case AuthRequest.RoleAdd(String name) -> Stream.of(name);
      case AuthRequest.RoleDelete(String name) -> Stream.of(name);
      case AuthRequest.RoleGrantPermission grant -> Stream.of(grant.role());
      case AuthRequest.RoleRevokePermission revoke -> Stream.of(revoke.role());
      // Queries need no check, because they compare names without encoding them.
      case AuthRequest.UserGet _,
          AuthRequest.RoleGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleList _,
          AuthRequest.Status _,
          AuthRequest.Enable _,
          AuthRequest.Disable _ ->
          Stream.of();
    };
  }
}
