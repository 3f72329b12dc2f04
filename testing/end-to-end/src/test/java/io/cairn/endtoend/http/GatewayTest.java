// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static io.cairn.endtoend.http.HttpServer.base64;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The JSON gateway returns the same responses as etcd 3.7. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GatewayTest {
  /**
   * A request that fails.
   *
   * @param body the body of the response
   */
  record Refusal(String method, String path, String request, int status, String body) {}

  static final List<Refusal> REFUSALS =
      List.of(
          new Refusal("POST", "/v3/kv/range", "", 400, error(3, "etcdserver: key is not provided")),
          new Refusal("GET", "/v3/kv/range", "", 501, error(12, "Method Not Allowed")),
          new Refusal("POST", "/v3/nothing", "", 404, error(5, "Not Found")),
          new Refusal(
              "POST",
              "/v3/lease/revoke",
              "{\"ID\":5}",
              404,
              error(5, "etcdserver: requested lease not found")),
          new Refusal(
              "POST",
              "/v3/kv/range",
              "{\"key\":\"Zm9v\",\"revision\":99}",
              400,
              error(11, "etcdserver: mvcc: required revision is a future revision")),
          // The field names of a very old client are ignored, which leaves the operation empty.
          new Refusal(
              "POST",
              "/v3/kv/txn",
              "{\"compare\":[{\"result\":0,\"target\":1,\"key\":\"Zm9v\",\"TargetUnion\":null}],"
                  + "\"success\":[{\"Request\":{\"RequestPut\":{\"key\":\"Zm9v\"}}}]}",
              400,
              error(3, "etcdserver: key not found")));

  static final List<String> MALFORMED =
      List.of(
          "nonsense",
          "[]",
          "{\"key\":1234}",
          "{\"key\":true}",
          "{\"key\":[\"Zm9v\"]}",
          "{\"key\":\"Zm9v\",\"key\":\"Zm9v\"}",
          "{\"key\":\"Zm9v\",\"serializable\":\"true\"}",
          "{key:\"Zm9v\"}",
          "{'key':'Zm9v'}",
          "{\"key\":\"!\"}",
          "{\"key\":\"Zm9v\"",
          "{\"limit\":\"x\"}");

  @TempDir static Path data;

  private HttpServer server;

  private static String error(int code, String message) {
    return "{\"code\":%d,\"message\":\"%s\"}".formatted(code, message);
  }

  @BeforeAll
  void start() throws Exception {
    server = HttpServer.start(data);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  void putValueIsReadBack() throws Exception {
    String key = base64("put");

    HttpResponse<String> put =
        server.post("/v3/kv/put", "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, base64("é")));
    HttpResponse<String> range = server.post("/v3beta/kv/range", "{\"key\":\"" + key + "\"}");

    assertThat(put.statusCode()).isEqualTo(200);
    assertThat(put.headers().map())
        .containsEntry("content-type", List.of("application/json"))
        .containsEntry("grpc-metadata-content-type", List.of("application/grpc"))
        .doesNotContainKey("access-control-allow-origin");
    assertThat(range.body())
        .matches(
            "\\{\"header\":\\{\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\",\"revision\":\"\\d+\",.*")
        .contains("\"kvs\":[{\"key\":\"" + key + "\",\"create_revision\":\"")
        .endsWith("\"version\":\"1\",\"value\":\"" + base64("é") + "\"}],\"count\":\"1\"}");
  }

  @Test
  void transactionTakesNamesOfEnumsAndBothSpellingsOfFields() throws Exception {
    HttpResponse<String> done =
        server.post(
            "/v3/kv/txn",
            """
            {"compare":[{"target":"VERSION","key":"dHhu","version":"0"}],
             "success":[{"requestPut":{"key":"dHhu","value":"eA=="}},
                        {"request_range":{"key":"dHhu","serializable":true}}]}
            """);

    assertThat(done.body()).contains("\"succeeded\":true", "\"value\":\"eA==\"");
  }

  @ParameterizedTest
  @FieldSource("REFUSALS")
  void refusalHasTheStatusAndTextOfEtcd(Refusal refusal) throws Exception {
    HttpResponse<String> response =
        server.send(
            server
                .request(refusal.path())
                .method(refusal.method(), BodyPublishers.ofString(refusal.request())));

    assertThat(response.statusCode()).isEqualTo(refusal.status());
    assertThat(response.body()).isEqualTo(refusal.body());
  }

  @ParameterizedTest
  @FieldSource("MALFORMED")
  void malformedBodyIsAnInvalidArgument(String body) throws Exception {
    HttpResponse<String> response = server.post("/v3/kv/range", body);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).startsWith("{\"code\":3,\"message\":\"");
  }

  @Test
  void bodyLargerThanARequestIsRefusedAndTheConnectionGoesOn() throws Exception {
    String large = "{\"key\":\"YQ==\",\"value\":\"" + "A".repeat(6 << 20) + "\"}";

    HttpResponse<String> refused = server.post("/v3/kv/put", large);

    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.body()).contains("--max-request-bytes");
    assertThat(server.get("/health").statusCode()).isEqualTo(200);
  }

  @Test
  void valueOfTheLargestSizeIsStored() throws Exception {
    String value = "A".repeat(4 * 500_000);

    server.post("/v3/kv/put", "{\"key\":\"bGFyZ2U=\",\"value\":\"" + value + "\"}");

    assertThat(server.post("/v3/kv/range", "{\"key\":\"bGFyZ2U=\"}").body()).contains(value);
  }

  @Test
  void watchSendsOneResultALineUntilTheClientLeaves() throws Exception {
    HttpResponse<Stream<String>> watch =
        server.open(
            server
                .request("/v3/watch")
                .POST(BodyPublishers.ofString("{\"create_request\":{\"key\":\"d2F0Y2g=\"}}")));
    try (Stream<String> lines = watch.body()) {
      Iterator<String> results = lines.iterator();
      assertThat(results.next())
          .startsWith("{\"result\":{\"header\":")
          .endsWith("\"created\":true}}");

      server.post("/v3/kv/put", "{\"key\":\"d2F0Y2g=\",\"value\":\"MQ==\"}");

      assertThat(results.next()).contains("\"events\":[{\"kv\":{\"key\":\"d2F0Y2g=\"");
    }
  }

  @Test
  void leaseIsKeptAliveByAStreamOfRequests() throws Exception {
    server.post("/v3/lease/grant", "{\"ID\":\"41\",\"TTL\":\"100\"}");

    HttpResponse<String> kept = server.post("/v3/lease/keepalive", "{\"ID\":41} {\"ID\":\"41\"}");

    assertThat(kept.body().lines())
        .hasSize(2)
        .allMatch(
            line -> line.startsWith("{\"result\":") && line.contains("\"ID\":\"41\",\"TTL\":"));
  }

  @Test
  void timeoutOfTheClientEndsACall() throws Exception {
    HttpResponse<String> watch =
        server.send(
            server
                .request("/v3/watch")
                .header("Grpc-Timeout", "50m")
                .POST(BodyPublishers.ofString("{\"create_request\":{\"key\":\"eA==\"}}")));

    assertThat(watch.body().lines())
        .last()
        .isEqualTo("{\"error\":{\"code\":4,\"message\":\"context deadline exceeded\"}}");
  }

  /** Clients such as etcd3gw parse each chunk as one message. */
  @Test
  void longMessageOfAStreamIsOneChunk() throws Exception {
    String tag =
        server.put("/kv/chunk", "x".repeat(200_000)).headers().firstValue("etag").orElseThrow();
    String revision = tag.replaceAll("\"|-.*", "");
    String create =
        "{\"create_request\":{\"key\":\"Y2h1bms=\",\"start_revision\":" + revision + "}}";
    URI url = server.request("/").build().uri();

    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.setSoTimeout(60_000);
      String head = "POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: " + create.length();
      socket.getOutputStream().write((head + "\r\n\r\n" + create).getBytes(US_ASCII));
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      List<String> lines =
          in.lines()
              .dropWhile(line -> !line.isEmpty())
              .filter(line -> !line.isEmpty())
              .limit(4)
              .toList();

      assertThat(lines.get(3))
          .startsWith("{\"result\":")
          .endsWith("}}]}}")
          .hasSizeGreaterThan(200_000);
      assertThat(Integer.parseInt(lines.get(2), 16)).isEqualTo(lines.get(3).length() + 1);
    }
  }

  @Test
  void responseOfTenMegabytesIsSentWhole() throws Exception {
    for (int i = 0; i < 10; i++) {
      server.put("/kv/many/" + i, "xyz".repeat(333_333));
    }
    String range =
        "{\"key\":\"%s\",\"range_end\":\"%s\"".formatted(base64("many/"), base64("many0"));

    String listed = server.post("/v3/kv/range", range + "}").body();
    String deleted = server.post("/v3/kv/deleterange", range + ",\"prev_kv\":true}").body();

    for (String json : List.of(listed, deleted)) {
      assertThat(json.length()).isBetween(13_333_320, 13_336_000);
      assertThat(json.substring(json.length() - 20))
          .containsAnyOf("eHl6\"}]}", "\"count\":\"10\"}");
    }
  }
}
