// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each malformed request gets the same status as from etcd. */
final class BadRequestsTest {
  @TempDir static Path data;

  private static HttpServer server;

  @BeforeAll
  static void start() throws Exception {
    server = HttpServer.start(data, "--log-level=error");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** A request body for {@code /v3/kv/put}, with the expected status and part of the response. */
  private record Body(String json, int status, String part) {}

  private static final List<Body> BODIES =
      List.of(
          new Body("{\"key\":\"Zm9v\",\"value\":\"YmFy\"}", 200, "\"revision\":"),
          new Body("{\"key\":\"Zm9v\",\"value\":\"-_-_\"}", 200, "\"revision\":"),
          new Body("{\"key\":\"Zm9vYg\"}", 200, "\"revision\":"),
          new Body("{\"key\":\"!!\"}", 400, "\"code\":3"),
          new Body("{\"key\":\"Z\"}", 400, "\"code\":3"),
          new Body("{\"key\":{}}", 400, "\"code\":3"),
          new Body("{\"key\":\"Zm9v\",\"lease\":\"many\"}", 400, "\"code\":3"),
          new Body("{\"key\":\"Zm9v\"", 400, "\"code\":3"),
          new Body("[]", 400, "\"code\":3"),
          new Body("nonsense", 400, "\"code\":3"),
          new Body("", 400, "etcdserver: key is not provided"),
          new Body("{}", 400, "etcdserver: key is not provided"),
          new Body("{\"none\":" + "[".repeat(5_000) + "]".repeat(5_000) + "}", 400, "\"code\":3"),
          new Body("{\"key\":\"Zm9v\",\"lease\":\"7\"}", 404, "requested lease not found"),
          new Body(
              "{\"key\":\"Zm9v\",\"value\":\"" + "AAAA".repeat(540_000) + "\"}",
              400,
              "etcdserver: request is too large"),
          new Body(
              "{\"key\":\"Zm9v\",\"value\":\"" + "AAAA".repeat(1_500_000) + "\"}",
              429,
              "\"code\":8"));

  @Test
  void bodyGetsTheStatusOfItsMistake() throws Exception {
    for (Body body : BODIES) {
      String shown = body.json().substring(0, Math.min(60, body.json().length()));

      var response = server.post("/v3/kv/put", body.json());

      assertThat(response.statusCode()).as(shown).isEqualTo(body.status());
      assertThat(response.body()).as(shown).contains(body.part());
    }
  }

  /** A raw request and the expected prefix of the response. */
  private record Wire(String request, String response) {}

  private static final String CLOSE = "Host: localhost\r\nConnection: close\r\n";

  private static final List<Wire> WIRES =
      List.of(
          new Wire("GET /v3/kv/range HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 501 "),
          new Wire("POST /v3/kv/none HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 404 "),
          new Wire("HEAD /health HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 405 "),
          new Wire("GET //livez?x HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 307 "),
          new Wire(
              "POST /v3/kv/range HTTP/1.1\r\n" + CLOSE + "Grpc-Timeout: soon\r\n\r\n",
              "HTTP/1.1 400 "),
          new Wire("BREW /health HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 405 "),
          new Wire("OPTIONS /any HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 200 "),
          new Wire("GET /health HTTP/1.1\r\nConnection: close\r\n\r\n", "HTTP/1.1 400 "),
          new Wire("GET /health HTTP/1.0\r\n\r\n", "HTTP/1.1 200 "),
          new Wire("GET http://any/health HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 200 "),
          new Wire("GET /health\r\n\r\n", "HTTP/1.1 400 "),
          new Wire("GET " + "/x".repeat(40_000) + " HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 4"),
          new Wire(
              "PUT /kv/a HTTP/1.1\r\n" + CLOSE + "If-Match: none\r\nContent-Length: 1\r\n\r\n1",
              "HTTP/1.1 400 "),
          new Wire("GET /kv/100% HTTP/1.1\r\n" + CLOSE + "\r\n", "HTTP/1.1 400 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n" + CLOSE + "Content-Length: many\r\n\r\n",
              "HTTP/1.1 400 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n"
                  + CLOSE
                  + "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
              "HTTP/1.1 400 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n" + CLOSE + "Transfer-Encoding: gzip\r\n\r\n{}",
              "HTTP/1.1 501 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n"
                  + CLOSE
                  + "Transfer-Encoding: chunked\r\n".repeat(2)
                  + "\r\n2\r\n{}\r\n0\r\n\r\n",
              "HTTP/1.1 501 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n"
                  + CLOSE
                  + "Transfer-Encoding: chunked\r\n\r\nzz\r\n{}\r\n0\r\n\r\n",
              "HTTP/1.1 400 "),
          new Wire(
              "POST /v3/kv/put HTTP/1.1\r\n" + CLOSE + "Expect: cake\r\n\r\n", "HTTP/1.1 417 "));

  @Test
  void requestGetsTheStatusOfItsMistake() throws Exception {
    for (Wire wire : WIRES) {
      String shown = wire.request().substring(0, Math.min(100, wire.request().length()));

      assertThat(server.raw(wire.request())).as(shown).startsWith(wire.response());
    }
    assertThat(server.get("/health").statusCode()).isEqualTo(200);
  }

  @Test
  void transactionOfCountlessOperationsIsRefused() throws Exception {
    String tooLong = "{\"success\":[" + "{},".repeat(1_300_000) + "{}]}";
    String tooMany = "{\"success\":[" + "{},".repeat(600_000) + "{}]}";

    assertThat(server.post("/v3/kv/txn", tooLong).statusCode()).isEqualTo(429);
    assertThat(server.post("/v3/kv/txn", tooMany).body()).contains("too many operations");
  }

  @Test
  void deeplyNestedTransactionIsAnswered() throws Exception {
    for (int depth : List.of(49, 128, 129, 500)) {
      String nested = "{\"success\":[{\"request_txn\":".repeat(depth) + "{}" + "}]}".repeat(depth);

      String response = server.post("/v3/kv/txn", nested).body();

      if (depth <= 128) {
        assertThat(response.split("response_txn", -1)).hasSize(depth + 1);
      } else {
        assertThat(response).contains(depth == 129 ? "too many operations" : "invalid JSON");
      }
    }
  }

  @Test
  void requestWhoseDeadlineHasPassedHasNoEffect() throws Exception {
    for (String timeout : List.of("1n", "-1S")) {
      var response =
          server.send(
              server
                  .request("/v3/kv/put")
                  .header("Grpc-Timeout", timeout)
                  .POST(BodyPublishers.ofString("{\"key\":\"bGF0ZQ==\"}")));

      assertThat(response.statusCode()).isEqualTo(504);
    }
    assertThat(server.get("/kv/late").statusCode()).isEqualTo(404);
  }

  @Test
  void errorBeforeTheFirstMessageOfAStreamIsALineOfIt() throws Exception {
    var response =
        server.send(
            server
                .request("/v3/election/observe")
                .header("Grpc-Timeout", "10m")
                .POST(BodyPublishers.ofString("{\"name\":\"eA==\"}")));

    assertThat(response.statusCode()).isEqualTo(504);
    assertThat(response.body())
        .isEqualTo("{\"error\":{\"code\":4,\"message\":\"context deadline exceeded\"}}\n");
  }

  /** The client reads only after it has sent more than the socket buffers hold. */
  @Test
  void lastResponseSurvivesInputThatIsNeverRead() throws Exception {
    String rest = "x".repeat(8 << 20);

    assertThat(server.raw("GET / HTTP/1.1\r\nA: " + rest)).startsWith("HTTP/1.1 431 ");
    assertThat(
            server.raw(
                "PUT /none HTTP/1.1\r\n" + CLOSE + "Content-Length: 99999999\r\n\r\n" + rest))
        .startsWith("HTTP/1.1 404 ");
  }
}
