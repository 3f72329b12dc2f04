// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.stream.Stream;

/** An in-process server, with helpers that send HTTP requests to it. */
final class HttpServer implements AutoCloseable {
  /** The password of the users of {@link #addUser}. */
  static final String PASSWORD = "password";

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final EmbeddedServer server;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(PATIENCE).build();

  private HttpServer(EmbeddedServer server) {
    this.server = server;
  }

  /** Starts an empty store. */
  static HttpServer start(Path data, String... options) throws Exception {
    return start(new StandardDistribution(), data, options);
  }

  static HttpServer start(Distribution distribution, Path data, String... options)
      throws Exception {
    String[] all =
        Stream.concat(
                Stream.of("--data-dir=" + data.resolve("data"), "--backend=memory"),
                Stream.of(options))
            .toArray(String[]::new);
    return new HttpServer(EmbeddedServer.start(distribution, all));
  }

  /** Returns the store, so that a test can fill it quickly without HTTP. */
  StoreService store() {
    return server.store();
  }

  String url() {
    return server.clientUrl().toString();
  }

  /** The address of a page of the console. */
  String console(String page) {
    return server.clientUrl() + "/console/#" + page;
  }

  /** Writes a key without access control. */
  void putLocally(String key, String value) {
    var put = PutRequest.of(Bytes.utf8(key), Bytes.utf8(value));
    var _ = store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
  }

  void setQuotaAlarm(Alarm.Action action) {
    var alarm = new Alarm(1, Alarm.Kind.NOSPACE);
    var _ = store().maintenance().alarm(Caller.LOCAL, action, alarm).toCompletableFuture().join();
  }

  /** Adds a user who has a role of the same name. */
  void addUser(String name) throws Exception {
    post("/v3/auth/user/add", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, PASSWORD));
    post("/v3/auth/role/add", "{\"name\":\"%s\"}".formatted(name));
    post("/v3/auth/user/grant", "{\"user\":\"%s\",\"role\":\"%s\"}".formatted(name, name));
  }

  /** Changes users, roles or authentication without access control. */
  void administer(AuthRequest request) {
    var _ = store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
  }

  void permitReading(String role, String key, String end) throws Exception {
    String range = "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64(key), base64(end));
    post("/v3/auth/role/grant", "{\"name\":\"%s\",\"perm\":%s}".formatted(role, range));
  }

  /** Encodes a key or value in Base64, as the gateway requires. */
  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** Returns a request builder for a path. */
  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(server.clientUrl() + path)).timeout(PATIENCE);
  }

  HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), BodyHandlers.ofString());
  }

  HttpResponse<Stream<String>> open(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), BodyHandlers.ofLines());
  }

  HttpResponse<String> get(String path) throws Exception {
    return send(request(path));
  }

  HttpResponse<String> post(String path, String json) throws Exception {
    return send(request(path).POST(BodyPublishers.ofString(json)));
  }

  HttpResponse<String> put(String path, String value, String... headers) throws Exception {
    HttpRequest.Builder request = request(path).PUT(BodyPublishers.ofString(value));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  WebSocket webSocket(String path, WebSocket.Listener listener) {
    URI url = server.clientUrl();
    return client
        .newWebSocketBuilder()
        .connectTimeout(PATIENCE)
        .buildAsync(URI.create("ws://" + url.getAuthority() + path), listener)
        .join();
  }

  /** Sends raw bytes, and returns everything received until the server closes the connection. */
  String raw(String bytes) throws IOException {
    URI url = server.clientUrl();
    try (Socket socket = new Socket(url.getHost(), url.getPort());
        InputStream in = socket.getInputStream()) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
      return new String(in.readAllBytes(), ISO_8859_1);
    }
  }

  @Override
  public void close() {
    client.shutdownNow(); // Closing would wait for streams and WebSockets that are open.
    server.close();
  }
}
