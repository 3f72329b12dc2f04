// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A temporary user who has a single role, which is named after the user. The user and the role are
 * removed after the test.
 */
final class TestUser {
  private final Client root;
  private final String name = "cairn-conformance-" + UUID.randomUUID();
  private String password = UUID.randomUUID().toString();

  private TestUser(Client root) {
    this.root = root;
  }

  /** Creates a user without permissions. */
  static TestUser create(Client root) {
    TestUser user = new TestUser(root);
    String name = user.name;
    root.afterwards(root::forgetTokens);
    user.administer(auth -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
    root.afterwards(() ->
        user.administer(
            auth -> auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build())));
    user.administer(auth ->
        auth.userAdd(
            AuthUserAddRequest.newBuilder().setName(name).setPassword(user.password).build()));
    root.afterwards(() ->
        user.administer(
            auth -> auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build())));
    user.administer(auth ->
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build()));
    return user;
  }

  String name() {
    return name;
  }

  /**
   * Grants this user a permission on the range from {@code from} up to {@code to}, within the
   * test's key prefix.
   */
  TestUser grant(Permission.Type type, String from, String to) {
    Permission.Builder permission =
        Permission.newBuilder().setPermType(type).setKey(root.key(from)).setRangeEnd(root.key(to));
    administer(auth ->
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build()));
    return this;
  }

  void revoke(String from, String to) {
    administer(auth ->
        auth.roleRevokePermission(
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(name)
                .setKey(root.key(from))
                .setRangeEnd(root.key(to))
                .build()));
  }

  void changePassword() {
    password = UUID.randomUUID().toString();
    administer(auth ->
        auth.userChangePassword(
            AuthUserChangePasswordRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build()));
  }

  /** Logs in as this user, and returns a client that sends the new token. */
  Client logIn() {
    return root.withToken(root.endpoint().authenticate(new Login(name, password)));
  }

  /** Whether a token was refused because users or roles changed after it was issued. */
  static boolean isOutdated(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || "etcdserver: revision of auth store is old".equals(status.getDescription());
  }

  /**
   * Makes a change as the administrator. If an earlier change has invalidated the token, this
   * method logs in again, as etcd's clients do.
   */
  private void administer(Consumer<AuthGrpc.AuthBlockingStub> change) {
    try {
      change.accept(root.endpoint().auth());
    } catch (StatusRuntimeException e) {
      if (!isOutdated(e.getStatus())) {
        throw e;
      }
      root.forgetTokens();
      change.accept(root.endpoint().auth());
    }
  }
}
