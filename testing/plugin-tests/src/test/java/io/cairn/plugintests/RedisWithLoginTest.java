// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.htpasswd.HtpasswdLogin;
import com.example.redis.RedisPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example transport and the example login work together. */
final class RedisWithLoginTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path directory;

  @Test
  void examplePluginsWorkCompiledIn() throws Exception {
    assertRedisClientLogsIn(Distribution.installed().with(new HtpasswdLogin(), new RedisPlugin()));
  }

  @Test
  void examplePluginsWorkAsDropInJars() throws Exception {
    Path plugins = Files.createDirectory(directory.resolve("plugins"));
    for (Class<?> each : List.of(HtpasswdLogin.class, RedisPlugin.class, OpenBSDBCrypt.class)) {
      Path source = Path.of(each.getProtectionDomain().getCodeSource().getLocation().toURI());
      Path jar = plugins.resolve(each.getSimpleName() + ".jar");
      if (Files.isDirectory(source)) {
        String[] arguments = {"cf", jar.toString(), "-C", source.toString(), "."};
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, arguments)).isZero();
      } else {
        Files.copy(source, jar);
      }
    }

    assertRedisClientLogsIn(Distribution.installed(), "--plugins-dir=" + plugins);
  }

  private void assertRedisClientLogsIn(Distribution distribution, String... more) throws Exception {
    String hash = OpenBSDBCrypt.generate("secret".toCharArray(), new byte[16], 4);
    Path accounts = Files.writeString(directory.resolve("htpasswd"), "ann:" + hash + ":shop\n");
    Socket reservation = reservePort();
    int port = reservation.getLocalPort();
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(
        List.of(
            "--backend=memory",
            "--data-dir=" + directory.resolve("data"),
            "--log-outputs=" + directory.resolve("log"),
            "--root-password=secret",
            "--bcrypt-cost=4",
            "--htpasswd-file=" + accounts,
            "--resp-port=" + port));

    try (reservation;
        EmbeddedServer server = EmbeddedServer.start(distribution, options.toArray(String[]::new));
        Socket client = new Socket(LOOPBACK, port)) {
      addRole(server);
      var responses = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      send(client, "SET shop/a 1", "AUTH ann wrong", "AUTH ann secret", "SET other 1");
      send(client, "SET shop/a 1", "get shop/a", "DEL shop/a", "GET shop/a", "FLUSHALL");
      client.shutdownOutput();

      assertThat(responses.lines().map(line -> line.startsWith("-ERR ") ? "error" : line))
          .containsExactly(
              "error", "error", "+OK", "error", "+OK", "$1", "1", ":1", "$-1", "error");
    }
  }

  private static void addRole(EmbeddedServer server) {
    var shop = new Permission(Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8("shop/")));
    for (AuthRequest request :
        List.of(
            new AuthRequest.RoleAdd("shop"), new AuthRequest.RoleGrantPermission("shop", shop))) {
      var _ = server.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
    }
  }

  private static void send(Socket client, String... commands) throws IOException {
    for (String command : commands) {
      String[] words = command.split(" ", -1);
      StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      client.getOutputStream().write(request.toString().getBytes(UTF_8));
    }
  }

  /** Keeps the system from assigning a port, on which the server can still listen. */
  private static Socket reservePort() throws IOException {
    var socket = new Socket();
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(LOOPBACK, 0));
    return socket;
  }
}
