// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.server.audit.AuditRecord.Detail;
import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.internal.ConsoleSessions;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes requests about users and roles to the audit log. The audit log gets names, but never
 * passwords.
 */
@ThreadSafe
record AuditedUsers(AuthService auth, Recorder recorder) implements AuthService {
  private static final String USER = "target_user";
  private static final String ROLE = "target_role";

  @Override
  public CompletionStage<AuthResult> execute(Caller caller, AuthRequest request) {
    return switch (request) {
      // This call is not recorded, because every client may ask whether authentication is enabled.
      case AuthRequest.Status _ -> auth.execute(caller, request);
      case AuthRequest.Authenticate login when login.equals(ConsoleSessions.LOGOUT) ->
          recorder.call(caller, What.of("LogOut"), () -> auth.execute(caller, request));
      case AuthRequest.Authenticate login ->
          recorder.login(caller, login.name(), what(request), () -> auth.execute(caller, request));
      default -> recorder.call(caller, what(request), () -> auth.execute(caller, request));
    };
  }

  /**
   * Writes an audit record only if the large request is refused. An accepted request is audited
   * later, after the transport has read it.
   */
  @Override
  public CompletionStage<?> authorizeLargeRequest(Caller caller) {
    return auth.authorizeLargeRequest(caller)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            recorder.record(caller, What.of("LargeRequest"), failure);
          }
        });
  }

  @Override
  public CompletionStage<AuthResult> authorizeSetting(Caller caller, String setting, String value) {
    return recorder.call(
        caller,
        What.of("Configure", "setting", setting, "value", value),
        () -> auth.authorizeSetting(caller, setting, value));
  }

  private static What what(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Enable _ -> What.of("AuthEnable");
      case AuthRequest.Disable _ -> What.of("AuthDisable");
      case AuthRequest.Status _ -> What.of("AuthStatus");
      case AuthRequest.Authenticate login -> What.of("Authenticate", USER, login.name());
      case AuthRequest.UserAdd add -> What.of("UserAdd", USER, add.name());
      case AuthRequest.UserGet(String name) -> What.of("UserGet", USER, name);
      case AuthRequest.UserList _ -> What.of("UserList");
      case AuthRequest.UserDelete(String name) -> What.of("UserDelete", USER, name);
      case AuthRequest.UserChangePassword change ->
          What.of("UserChangePassword", USER, change.name());
      case AuthRequest.UserGrantRole(String user, String role) ->
          What.of("UserGrantRole", USER, user, ROLE, role);
      case AuthRequest.UserRevokeRole(String user, String role) ->
          What.of("UserRevokeRole", USER, user, ROLE, role);
      case AuthRequest.RoleAdd(String name) -> What.of("RoleAdd", ROLE, name);
      case AuthRequest.RoleGet(String name) -> What.of("RoleGet", ROLE, name);
      case AuthRequest.RoleList _ -> What.of("RoleList");
      case AuthRequest.RoleDelete(String name) -> What.of("RoleDelete", ROLE, name);
      case AuthRequest.RoleGrantPermission(String role, @Nullable Permission permission) ->
          permission == null
              ? What.of("RoleGrantPermission", ROLE, role)
              : new What(
                  "RoleGrantPermission",
                  List.of(
                      new Detail(ROLE, role),
                      new Detail("permission", permission.kind().name().toLowerCase(Locale.ROOT))),
                  permission.range());
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          new What("RoleRevokePermission", List.of(new Detail(ROLE, role)), range);
    };
  }
}
