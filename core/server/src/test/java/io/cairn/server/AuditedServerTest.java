// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a whole server writes to its audit log. */
final class AuditedServerTest {
  private static final long SECONDS_MAX = 60;
  private static final String PASSWORD = "correct horse battery";
  private static final String VALUE = "a secret value";

  @TempDir Path folder;

  private EmbeddedServer start(String... more) throws StartException {
    return EmbeddedServer.start(
        Stream.concat(
                Stream.of(
                    "--backend=memory",
                    "--data-dir=" + folder.resolve("data"),
                    "--log-outputs=" + folder.resolve("log"),
                    "--unsafe-no-fsync",
                    "--bcrypt-cost=4"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  void linesTellWhoDidWhatAndNoSecrets() throws Exception {
    Path audit = folder.resolve("audit.log");
    String token;
    try (EmbeddedServer server =
        start("--audit-log=" + audit, "--audit-log-writes=/shop/", "--audit-log-reads=/shop/")) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientUrl().getPort())
              .usePlaintext()
              .build();
      try {
        token = use(channel);
        putOverHttp(server.clientUrl(), token);
      } finally {
        channel.shutdownNow();
      }
    }

    List<JsonObject> lines =
        Files.readAllLines(audit).stream()
            .map(line -> JsonParser.parseString(line).getAsJsonObject())
            .toList();
    assertThat(lines)
        .extracting(line ->
            text(line, "user")
                + " "
                + text(line, "call")
                + " "
                + text(line, "target_user")
                + " "
                + text(line, "key")
                + " "
                + text(line, "result"))
        .containsExactly(
            " UserAdd root  ok",
            " UserGrantRole root  ok",
            " AuthEnable   ok",
            " Authenticate root  etcdserver: authentication failed, invalid user ID or password",
            " Authenticate root  ok",
            "root Put  /shop/a ok",
            "root Txn/Range  /shop/b ok",
            " Range  /shop/a etcdserver: user name is empty",
            "root Put  /shop/http ok");
    assertThat(lines)
        .allSatisfy(line -> assertThat(text(line, "remote")).matches("127\\.0\\.0\\.1:\\d+"));
    assertThat(Files.readString(audit) + Files.readString(folder.resolve("log")))
        .doesNotContain(PASSWORD, VALUE, token, "$2a$", "wrong password");
  }

  private static String text(JsonObject line, String name) {
    return line.has(name) ? line.get(name).getAsString() : "";
  }

  /** Sends requests on the channel, and returns the token that was used. */
  private static String use(ManagedChannel channel) {
    AuthGrpc.AuthBlockingStub auth =
        AuthGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    var _ =
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword(PASSWORD).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    assertThatThrownBy(() -> auth.authenticate(login("wrong password")))
        .hasMessageContaining("authentication failed");
    String token = auth.authenticate(login(PASSWORD)).getToken();
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    KVGrpc.KVBlockingStub anonymous =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    KVGrpc.KVBlockingStub root =
        anonymous.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    var _ = root.put(put("/shop/a"));
    var _ = root.put(put("/other"));
    var _ =
        root.txn(
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range("/shop/b")))
                .addFailure(RequestOp.newBuilder().setRequestPut(put("/shop/never")))
                .build());
    assertThatThrownBy(() -> anonymous.range(range("/shop/a"))).hasMessageContaining("is empty");
    return token;
  }

  private static AuthenticateRequest login(String password) {
    return AuthenticateRequest.newBuilder().setName("root").setPassword(password).build();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(VALUE))
        .build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static void putOverHttp(URI server, String token) throws Exception {
    String body =
        "{\"key\":\"%s\"}"
            .formatted(Base64.getEncoder().encodeToString("/shop/http".getBytes(UTF_8)));
    try (HttpClient client = HttpClient.newHttpClient()) {
      var response =
          client.send(
              HttpRequest.newBuilder(URI.create(server + "/v3/kv/put"))
                  .header("Authorization", token)
                  .header("cairn-client-address", "10.9.8.7 1")
                  .timeout(Duration.ofSeconds(SECONDS_MAX))
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
  }
}
