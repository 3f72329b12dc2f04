// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.etcdserverpb.AuthDisableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthStatusRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserRevokeRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import java.util.function.Function;

/**
 * Reads and writes the messages of etcd's Auth service.
 *
 * <p>Each request has its own message type. Every response starts with the header. Any further
 * fields are numbered from 2, and hold a list of names, a token, a status or permissions.
 */
public final class AuthMessages {

  /** A method of the service, and the reader of its request. */
  public record Method(String name, Function<Bytes, AuthRequest> decoder) {}

  /** All methods of the service. */
  public static final List<Method> METHODS =
      List.of(
          method("AuthEnable", AuthEnableRequest.parser(), _ -> new AuthRequest.Enable()),
          method("AuthDisable", AuthDisableRequest.parser(), _ -> new AuthRequest.Disable()),
          method("AuthStatus", AuthStatusRequest.parser(), _ -> new AuthRequest.Status()),
          method(
              "Authenticate",
              AuthenticateRequest.parser(),
              request -> new AuthRequest.Authenticate(request.getName(), request.getPassword())),
          method(
              "UserAdd",
              AuthUserAddRequest.parser(),
              request ->
                  new AuthRequest.UserAdd(
                      request.getName(),
                      request.getPassword(),
                      request.getOptions().getNoPassword())),
          method(
              "UserGet",
              AuthUserGetRequest.parser(),
              request -> new AuthRequest.UserGet(request.getName())),
          method("UserList", AuthUserListRequest.parser(), _ -> new AuthRequest.UserList()),
          method(
              "UserDelete",
              AuthUserDeleteRequest.parser(),
              request -> new AuthRequest.UserDelete(request.getName())),
          method(
              "UserChangePassword",
              AuthUserChangePasswordRequest.parser(),
              request ->
                  new AuthRequest.UserChangePassword(request.getName(), request.getPassword())),
          method(
              "UserGrantRole",
              AuthUserGrantRoleRequest.parser(),
              request -> new AuthRequest.UserGrantRole(request.getUser(), request.getRole())),
          method(
              "UserRevokeRole",
              AuthUserRevokeRoleRequest.parser(),
              request -> new AuthRequest.UserRevokeRole(request.getName(), request.getRole())),
          method(
              "RoleAdd",
              AuthRoleAddRequest.parser(),
              request -> new AuthRequest.RoleAdd(request.getName())),
          method(
              "RoleGet",
              AuthRoleGetRequest.parser(),
              request -> new AuthRequest.RoleGet(request.getRole())),
          method("RoleList", AuthRoleListRequest.parser(), _ -> new AuthRequest.RoleList()),
          method(
              "RoleDelete",
              AuthRoleDeleteRequest.parser(),
              request -> new AuthRequest.RoleDelete(request.getRole())),
          method(
              "RoleGrantPermission",
              AuthRoleGrantPermissionRequest.parser(),
              request ->
                  new AuthRequest.RoleGrantPermission(
                      request.getName(), request.hasPerm() ? permission(request.getPerm()) : null)),
          method(
              "RoleRevokePermission",
              AuthRoleRevokePermissionRequest.parser(),
              request ->
                  new AuthRequest.RoleRevokePermission(
                      request.getRole(), range(request.getKey(), request.getRangeEnd()))));

  private AuthMessages() {}

  private static <T extends Message> Method method(
      String name, Parser<T> parser, Function<T, AuthRequest> convert) {
    return new Method(name, message -> convert.apply(GeneratedMessages.parse(parser, message)));
  }

  /** Writes the response to any of the requests. */
  public static Reply result(AuthResult result) {
    Reply out = new Reply(96);
    switch (result) {
      case AuthResult.Done _ -> {
        // This response has only a header.
      }
      case AuthResult.Status status -> {
        out.number(3, status.authRevision());
        out.flag(2, status.enabled());
      }
      case AuthResult.Token token -> out.text(2, token.token());
      case AuthResult.Names names -> {
        for (String name : names.names().reversed()) {
          out.presentBytes(2, Bytes.utf8(name));
        }
      }
      case AuthResult.Permissions permissions -> permissions(out, permissions.permissions());
    }
    Replies.header(out, result.header());
    return out;
  }

  private static void permissions(Reply out, List<AuthRequest.Permission> permissions) {
    for (AuthRequest.Permission permission : permissions.reversed()) {
      long end = out.size();
      out.bytes(3, permission.range().end());
      out.bytes(2, permission.range().key());
      out.number(
          1,
          switch (permission.kind()) {
            case READ -> Permission.Type.READ_VALUE;
            case WRITE -> Permission.Type.WRITE_VALUE;
            case READWRITE -> Permission.Type.READWRITE_VALUE;
            case UNKNOWN ->
                throw new IllegalArgumentException("a stored permission has an unknown type");
          });
      out.message(2, end);
    }
  }

  private static AuthRequest.Permission permission(Permission permission) {
    return new AuthRequest.Permission(
        switch (permission.getPermType()) {
          case READ -> AuthRequest.Permission.Kind.READ;
          case WRITE -> AuthRequest.Permission.Kind.WRITE;
          case READWRITE -> AuthRequest.Permission.Kind.READWRITE;
          case UNRECOGNIZED -> AuthRequest.Permission.Kind.UNKNOWN;
        },
        range(permission.getKey(), permission.getRangeEnd()));
  }

  private static KeyRange range(ByteString key, ByteString end) {
    return new KeyRange(GeneratedMessages.slice(key), GeneratedMessages.slice(end));
  }
}
