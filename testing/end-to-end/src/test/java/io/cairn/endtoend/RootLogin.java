// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;

/** Enables authentication with the user root. */
public final class RootLogin {
  /** The password of root. */
  public static final String PASSWORD = "secret:with a colon";

  private RootLogin() {}

  /**
   * Enables authentication on the server at this loopback port. The connection does not use TLS.
   */
  public static void enable(int port) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      var auth = AuthGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
      var _ =
          auth.userAdd(
              AuthUserAddRequest.newBuilder().setName("root").setPassword(PASSWORD).build());
      var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }
}
