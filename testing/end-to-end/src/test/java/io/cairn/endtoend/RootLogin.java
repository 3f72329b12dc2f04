// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;

/** Enables authentication with the user root. */
public final class RootLogin {
  /** The password of root. */
  public static final String PASSWORD = "secret:with a colon";

  private RootLogin() {}

  /**
   * Enables authentication on the server at this loopback port. The connection does not use TLS.
   */
  public static void enable(int port) {
    try (GrpcClient client = new GrpcClient(port)) {
      var auth = client.auth();
      var _ =
          auth.userAdd(
              AuthUserAddRequest.newBuilder().setName("root").setPassword(PASSWORD).build());
      var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }
  }
}
