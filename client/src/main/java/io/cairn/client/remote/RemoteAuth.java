// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The messages of the service Auth. */
record RemoteAuth(Connection connection) implements AuthService {
  static final Rpc AUTHENTICATE = Rpc.read("Auth/Authenticate");

  static CompletableFuture<AuthResult> authenticate(
      Connection connection, AuthRequest.Authenticate login) {
    return connection.call(
        AUTHENTICATE,
        named(login.name()).string(2, login.password()),
        token -> new AuthResult.Token(token.header(), token.string(2)));
  }

  @Override
  public CompletionStage<AuthResult> execute(Caller caller, AuthRequest request) {
    return switch (request) {
      case AuthRequest.Enable() -> write("AuthEnable", new FieldWriter());
      case AuthRequest.Disable() -> write("AuthDisable", new FieldWriter());
      case AuthRequest.Status() ->
          connection.call(
              Rpc.read("Auth/AuthStatus"),
              new FieldWriter(),
              status -> new AuthResult.Status(status.header(), status.flag(2), status.number(3)));
      case AuthRequest.Authenticate login -> authenticate(connection, login);
      case AuthRequest.UserAdd(var user, var password, var noPassword) ->
          write(
              "UserAdd",
              named(user).string(2, password).message(3, new FieldWriter().flag(1, noPassword)));
      case AuthRequest.UserGet(var user) -> names("UserGet", named(user));
      case AuthRequest.UserList() -> names("UserList", new FieldWriter());
      case AuthRequest.UserDelete(var user) -> write("UserDelete", named(user));
      case AuthRequest.UserChangePassword(var user, var password) ->
          write("UserChangePassword", named(user).string(2, password));
      case AuthRequest.UserGrantRole(var user, var role) ->
          write("UserGrantRole", named(user).string(2, role));
      case AuthRequest.UserRevokeRole(var user, var role) ->
          write("UserRevokeRole", named(user).string(2, role));
      case AuthRequest.RoleAdd(var role) -> write("RoleAdd", named(role));
      case AuthRequest.RoleGet(var role) ->
          connection.call(
              Rpc.read("Auth/RoleGet"),
              named(role),
              all ->
                  new AuthResult.Permissions(
                      all.header(), all.messages(2, RemoteAuth::permission)));
      case AuthRequest.RoleList() -> names("RoleList", new FieldWriter());
      case AuthRequest.RoleDelete(var role) -> write("RoleDelete", named(role));
      case AuthRequest.RoleGrantPermission grant -> write("RoleGrantPermission", encode(grant));
      case AuthRequest.RoleRevokePermission(var role, var range) ->
          write("RoleRevokePermission", named(role).range(2, range));
    };
  }

  private CompletionStage<AuthResult> write(String method, FieldWriter request) {
    return connection.call(
        Rpc.write("Auth/" + method), request, done -> new AuthResult.Done(done.header()));
  }

  private CompletionStage<AuthResult> names(String method, FieldWriter request) {
    return connection.call(
        Rpc.read("Auth/" + method),
        request,
        all -> new AuthResult.Names(all.header(), all.strings(2)));
  }

  private static FieldWriter named(String name) {
    return new FieldWriter().string(1, name);
  }

  private static FieldWriter encode(AuthRequest.RoleGrantPermission grant) {
    FieldWriter request = named(grant.role());
    Permission permission = grant.permission();
    return permission == null
        ? request
        : request.message(
            2, new FieldWriter().constant(1, permission.kind()).range(2, permission.range()));
  }

  private static Permission permission(FieldReader granted) {
    return new Permission(
        granted.constant(1, Permission.Kind.values()),
        new KeyRange(granted.bytes(2), granted.bytes(3)));
  }

  @Override
  public CompletionStage<?> authorizeLargeRequest(Caller caller) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<AuthResult> authorizeSetting(Caller caller, String setting, String value) {
    return execute(caller, new AuthRequest.UserList());
  }
}
