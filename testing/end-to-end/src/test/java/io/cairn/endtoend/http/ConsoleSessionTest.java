// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.cairn.internal.ConsoleSessions;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests with which the console logs in and out. */
final class ConsoleSessionTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"simple", "jwt,sign-method=HS256,priv-key=KEY"})
  void logoutEndsItsOwnTokenAndNoOther(String tokens) throws Exception {
    Path key = Files.writeString(directory.resolve("key"), "k".repeat(32));
    Path audit = directory.resolve("audit");
    try (HttpServer server =
        HttpServer.start(
            directory,
            "--log-level=error",
            "--bcrypt-cost=4",
            "--audit-log=" + audit,
            "--auth-token=" + tokens.replace("KEY", key.toString()))) {
      server.putLocally("secret", "x");
      server.addUser("root");
      server.post("/v3/auth/enable", "{}");
      String ending = logIn(server, ConsoleSessions.WANTED);
      String staying = logIn(server, ConsoleSessions.WANTED);
      String ofProgram = logIn(server, "outdated");
      assertThat(read(server, ending)).isEqualTo(200);

      logOut(server, ending);
      logOut(server, "a".repeat(16) + staying.substring(16));

      assertThat(read(server, ending)).isEqualTo(401);
      assertThat(read(server, staying)).isEqualTo(200);
      assertThat(read(server, ofProgram)).isEqualTo(200);
      assertThat(ofProgram.startsWith("eyJ")).isEqualTo(tokens.startsWith("jwt"));
      assertThat(read(server, ConsoleSessions.WANTED)).isEqualTo(401);
    }
    assertThat(Files.readAllLines(audit))
        .filteredOn(line -> line.contains("LogOut"))
        .first()
        .asString()
        .contains("\"root\"");
  }

  private static String logIn(HttpServer server, String token) throws Exception {
    String body = authenticate(server, token, "root", HttpServer.PASSWORD).body();
    return JsonParser.parseString(body).getAsJsonObject().get("token").getAsString();
  }

  private static void logOut(HttpServer server, String token) throws Exception {
    assertThat(authenticate(server, token, "", ConsoleSessions.LOGOUT.password()).statusCode())
        .isEqualTo(200);
  }

  private static HttpResponse<String> authenticate(
      HttpServer server, String token, String name, String password) throws Exception {
    String json = "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, password);
    return server.send(
        server
            .request("/v3/auth/authenticate")
            .header("Authorization", token)
            .POST(BodyPublishers.ofString(json)));
  }

  private static int read(HttpServer server, String token) throws Exception {
    return server.send(server.request("/kv/secret").header("Authorization", token)).statusCode();
  }
}
