// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.StoreService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The default distribution with further plugins, and its clients. */
final class PluginServer implements AutoCloseable {
  final EmbeddedServer embedded;
  final ManagedChannel channel;
  private HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  PluginServer(Path directory, List<Plugin> plugins, String... options) throws StartException {
    Distribution distribution = new StandardDistribution();
    for (Plugin plugin : plugins) {
      distribution = distribution.with(plugin);
    }
    Stream<String> common =
        Stream.of(
            "--data-dir=" + directory.resolve("data"),
            "--log-outputs=" + directory.resolve("log"),
            "--backend=memory",
            "--bcrypt-cost=4");
    embedded =
        EmbeddedServer.start(
            distribution, Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    channel =
        Grpc.newChannelBuilder(
                embedded.clientUrl().getAuthority(), InsecureChannelCredentials.create())
            .build();
  }

  static <R> R await(CompletionStage<R> stage) {
    return stage.toCompletableFuture().join();
  }

  static Caller caller(@Nullable String token) {
    return new Caller(token, null, false, false, Caller.Call.ENDLESS);
  }

  void useTls(SSLContext context) {
    http.close();
    http = HttpClient.newBuilder().sslContext(context).build();
  }

  StoreService store() {
    return embedded.store();
  }

  /**
   * Enables authentication, and returns a token of {@code ann}, who may use the keys below {@code
   * /ann/}.
   */
  String enableUsers() {
    var own =
        new AuthRequest.Permission(
            AuthRequest.Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8("/ann/")));
    for (AuthRequest request :
        List.of(
            new AuthRequest.UserAdd("root", "secret", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.UserAdd("ann", "secret", false),
            new AuthRequest.RoleAdd("shop"),
            new AuthRequest.RoleGrantPermission("shop", own),
            new AuthRequest.UserGrantRole("ann", "shop"),
            new AuthRequest.Enable())) {
      var _ = await(store().auth().execute(Caller.LOCAL, request));
    }
    return logIn("ann");
  }

  String logIn(String user) {
    var login = new AuthRequest.Authenticate(user, "secret");
    return ((AuthResult.Token) await(store().auth().execute(caller(null), login))).token();
  }

  /** Returns the status and the body of the response, separated by a space. */
  String http(String method, String path, String body, String... headers) {
    HttpResponse<String> response = send(method, path, body, headers);
    return (response.statusCode() + " " + response.body()).strip();
  }

  HttpResponse<String> send(String method, String path, String body, String... headers) {
    var request =
        HttpRequest.newBuilder(URI.create(embedded.clientUrl() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return await(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  @Override
  public void close() {
    http.shutdownNow();
    channel.shutdownNow();
    embedded.close();
  }
}
