// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.countroute.CountRoute;
import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.cairn.distribution.StartException;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Refusal;
import io.cairn.tls.CertificateAuthority;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server keeps the rules R1 and R4 to R6. */
@Tag("slow")
final class RoutesTest {
  private static final Route LENGTH =
      new Route.Grpc(
          "acme.Text/Length",
          (message, _) -> {
            if (message.isEmpty()) {
              throw Refusal.NOT_FOUND.because("nothing");
            }
            return Bytes.of(
                Int32Value.of(StringValue.parseFrom(message.asByteBuffer()).getValue().length())
                    .toByteArray());
          });

  @TempDir Path directory;

  @Test
  void exampleCountsWithThePermissionsOfItsClient() throws Exception {
    try (PluginServer server = start(new CountRoute())) {
      server.embedded.client().put("/ann/a", "");
      server.embedded.client().put("/bob/a", "");
      assertThat(server.http("GET", "/plugins/count/keys?prefix=", ""))
          .isEqualTo("200 {\"keys\":2}");
      assertThat(server.http("GET", "/plugins/count/keys", ""))
          .startsWith("400")
          .contains("prefix");

      String token = server.enableUsers();

      assertThat(server.http("GET", "/plugins/count/keys?prefix=/ann/", "", "Authorization", token))
          .isEqualTo("200 {\"keys\":1}");
      assertThat(server.http("GET", "/plugins/count/keys?prefix=/bob/", "", "Authorization", token))
          .startsWith("403");
      assertThat(server.http("GET", "/plugins/count/keys", ""))
          .isEqualTo("401 etcdserver: user name is empty");
    }
  }

  @Test
  void longestPathWithTheMethodGetsTheWholeRequest() throws Exception {
    Route echo =
        new Route.Http(
            "POST",
            "/a/",
            (request, _) ->
                RouteResponse.text(
                        String.join(
                            "|",
                            request.subpath(),
                            request.parameter("q").orElse(""),
                            request.header("X-In").orElse(""),
                            "" + request.body().length()))
                    .withStatus(201)
                    .withHeader("X-Out", "1"));
    try (PluginServer server =
        start(new Given("t", constant("POST", "/"), echo, constant("GET", "/a/b")))) {
      assertThat(server.http("POST", "/plugins/t/a/x%20y?q=%26;", "b".repeat(900_000), "x-in", "h"))
          .isEqualTo("201 x y|&;|h|900000");
      assertThat(server.send("POST", "/plugins/t/a/b", "").headers().firstValue("X-Out"))
          .contains("1");
      assertThat(server.http("POST", "/plugins/t/ab", "")).isEqualTo("200 /");
      assertThat(server.http("HEAD", "/plugins/t/a/b", "")).isEqualTo("200");
      assertThat(server.send("PUT", "/plugins/t/a/b", "").headers().firstValue("Allow"))
          .contains("POST, GET, HEAD");
      assertThat(server.http("POST", "/plugins/tt/a/", "")).startsWith("404");
      assertThat(server.http("POST", "/plugins/t/a/", "b".repeat(2_200_000))).startsWith("413");
    }
  }

  @Test
  void handlerThatThrowsOrHangsFailsOnlyItsRequest() throws Exception {
    Route splits =
        new Route.Http(
            "GET", "/splits", (_, _) -> RouteResponse.text("").withHeader("A", "b\r\nC: d"));
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Route hangs =
        new Route.Http(
            "GET",
            "/",
            (_, context) -> {
              context.caller().call().onEnd(() -> ended.complete(true));
              entered.complete(true);
              return context.await(new CompletableFuture<>());
            });
    try (PluginServer server =
        start(
            new Given("t", splits, constant("GET", "/ok")),
            new Given("hangs", Duration.ofSeconds(1), List.of(hangs)))) {
      assertThat(server.http("GET", "/plugins/t/splits", "")).startsWith("500").contains("'t'");
      // A request may also time out before a worker takes it.
      do {
        assertThat(server.http("GET", "/plugins/hangs/", "")).startsWith("503");
      } while (!entered.isDone());
      assertThat(ended).succeedsWithin(Duration.ofMinutes(1));
      assertThat(server.http("GET", "/plugins/t/ok", "")).isEqualTo("200 /ok");
    }
  }

  @Test
  void interceptorsSeeARouteAndItsWrites() throws Exception {
    List<Request.Kind> kinds = new CopyOnWriteArrayList<>();
    Route writes =
        new Route.Http(
            "PUT",
            "/",
            (request, context) -> {
              var _ =
                  context.await(
                      context
                          .store()
                          .kv()
                          .put(context.caller(), PutRequest.of(Bytes.utf8("a"), request.body())));
              return RouteResponse.text("done");
            });
    var spy =
        new InterceptorsTest.Given(
            "spy", 0, Duration.ofMinutes(1), request -> kinds.add(request.kind()));
    try (PluginServer server = start(new Given("t", writes), spy)) {
      assertThat(server.http("PUT", "/plugins/t/", "")).isEqualTo("200 done");
    }

    assertThat(kinds).containsExactly(Request.Kind.ROUTE, Request.Kind.PUT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"grpc", "grpc-java"})
  void grpcMethodIsServedAndNeedsALogin(String transport) throws Exception {
    try (var server =
        new PluginServer(directory, List.of(new Given("t", LENGTH)), "--transport=" + transport)) {
      assertThat(length(server, "four")).isEqualTo(4);
      assertThatThrownBy(() -> length(server, "")).hasMessage("NOT_FOUND: cairn: refused: nothing");

      var _ = server.enableUsers();

      assertThatThrownBy(() -> length(server, "four")).hasMessageContaining("user name is empty");
    }
  }

  @Test
  void certificateLogsInUnlessAForeignPageCallsAndEachCallIsAudited() throws Exception {
    var ca = CertificateAuthority.create("test", 2);
    Path trusted = directory.resolve("ca.crt");
    Path certificate = directory.resolve("ann.crt");
    Path key = directory.resolve("ann.key");
    Path audit = directory.resolve("audit");
    ca.material().write(trusted, directory.resolve("ca.key"));
    ca.issue("ann", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(certificate, key);
    var tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(trusted.toFile())
                .keyManager(certificate.toFile(), key.toFile())
                .build();
    Route me =
        new Route.Http(
            "POST",
            "/me",
            (_, context) ->
                RouteResponse.text(
                    context.requester().user() + "/" + context.requester().certificateName()));
    try (var server =
        new PluginServer(
            directory,
            List.of(new Given("t", me)),
            "--listen-client-urls=https://127.0.0.1:0",
            "--cert-file=" + certificate,
            "--key-file=" + key,
            "--trusted-ca-file=" + trusted,
            "--client-cert-auth",
            "--cors=https://other.example",
            "--audit-log=" + audit)) {
      server.useTls(tls.context());
      var _ = server.enableUsers();

      assertThat(server.http("POST", "/plugins/t/me", "b".repeat(200_000)))
          .isEqualTo("200 ann/ann");
      assertThat(server.http("POST", "/plugins/t/me", "", "Authorization", server.logIn("root")))
          .isEqualTo("200 root/ann");
      assertThat(server.http("POST", "/plugins/t/me", "", "Origin", "https://other.example"))
          .startsWith("401");
      assertThat(server.http("POST", "/plugins/t/me", "", "Sec-Fetch-Site", "cross-site"))
          .startsWith("401");
    }
    assertThat(Files.readAllLines(audit))
        .filteredOn(line -> line.contains("POST /plugins/t/me"))
        .hasSize(4)
        .anyMatch(line -> line.contains("\"ann\"") && line.contains("\"200\""))
        .anyMatch(line -> line.contains("user name is empty"));
  }

  @Test
  void routeCannotReplaceAnother() {
    assertThatThrownBy(() -> start(new Given("one", LENGTH), new Given("two", LENGTH)))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("'one'", "'two'", LENGTH.name());
    assertThatThrownBy(() -> new Route.Grpc("etcdserverpb.KV/Put", (message, _) -> message))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private PluginServer start(Plugin... plugins) throws StartException {
    return new PluginServer(directory, List.of(plugins));
  }

  private static Route constant(String method, String path) {
    return new Route.Http(method, path, (_, _) -> RouteResponse.text(path));
  }

  private static int length(PluginServer server, String text) {
    var method =
        MethodDescriptor.newBuilder(
                ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(LENGTH.name())
            .build();
    return ClientCalls.blockingUnaryCall(
            server.channel, method, CallOptions.DEFAULT, StringValue.of(text))
        .getValue();
  }

  private record Given(String name, Duration timeout, List<Route> list)
      implements RoutePlugin, Routes {
    Given(String name, Route... routes) {
      this(name, Duration.ofMinutes(1), List.of(routes));
    }

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          name, PluginDescriptor.Kind.ROUTE, PluginDescriptor.SPI_VERSION, "a test");
    }

    @Override
    public Optional<Routes> create(PluginContext context) {
      return Optional.of(this);
    }
  }
}
