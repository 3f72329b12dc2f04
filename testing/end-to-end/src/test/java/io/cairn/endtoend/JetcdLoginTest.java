// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jetcd creates users, logs in, and automatically replaces an invalid token. */
@Tag("slow")
final class JetcdLoginTest {
  private static final long SECONDS_MAX = 30;

  @Test
  void clientLogsInAndRenewsItsToken(@TempDir Path dataDir) throws Exception {
    try (ServerProcess server =
            ServerProcess.start(ServerProcess.Kind.CAIRN, dataDir, "--bcrypt-cost=4");
        Client administrator = client(server, "root", "pw");
        Client application = client(server, "shop", "hers")) {
      try (Client anonymous = Client.builder().endpoints(server.endpoint()).build()) {
        setUp(anonymous.getAuthClient());
        assertThatThrownBy(() -> await(anonymous.getKVClient().get(bytes("/shop/a"))))
            .hasMessageContaining("user name is empty");
      }
      var kv = application.getKVClient();
      await(kv.put(bytes("/shop/a"), bytes("1")));
      assertThatThrownBy(() -> await(kv.put(bytes("/other"), bytes("1"))))
          .hasMessageContaining("permission denied");

      // Disabling authentication invalidates all tokens, including the client's.
      await(administrator.getAuthClient().authDisable());
      try (Client anonymous = Client.builder().endpoints(server.endpoint()).build()) {
        await(anonymous.getAuthClient().authEnable());
      }

      assertThat(await(kv.get(bytes("/shop/a"))).getCount()).isEqualTo(1);
    }
  }

  private static void setUp(Auth auth) throws Exception {
    await(auth.userAdd(bytes("root"), bytes("pw")));
    await(auth.userGrantRole(bytes("root"), bytes("root")));
    await(auth.userAdd(bytes("shop"), bytes("hers")));
    await(auth.roleAdd(bytes("shop")));
    await(
        auth.roleGrantPermission(
            bytes("shop"), bytes("/shop/"), bytes("/shop0"), Permission.Type.READWRITE));
    await(auth.userGrantRole(bytes("shop"), bytes("shop")));
    await(auth.authEnable());
  }

  private static Client client(ServerProcess server, String user, String password) {
    return Client.builder()
        .endpoints(server.endpoint())
        .user(bytes(user))
        .password(bytes(password))
        .build();
  }

  private static <T> T await(CompletableFuture<T> stage) throws Exception {
    return stage.get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
