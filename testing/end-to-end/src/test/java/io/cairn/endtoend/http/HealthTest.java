// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the requests of probes, scripts and load balancers, as well as misbehaving connections. */
final class HealthTest {
  @TempDir Path data;

  private HttpServer server;

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.start(data, "--log-outputs=" + data.resolve("log"));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void healthyMemberPassesEveryCheck() throws Exception {
    assertThat(server.get("/health").body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
    assertThat(server.get("/livez").body()).isEqualTo("ok\n");
    assertThat(server.get("/readyz?verbose").body().lines())
        .containsExactlyInAnyOrder(
            "[+]data_corruption ok",
            "[+]serializable_read ok",
            "[+]linearizable_read ok",
            "[+]non_learner ok",
            "ok");
    assertThat(server.get("/readyz/non_learner").statusCode()).isEqualTo(200);
    assertThat(server.get("/version").body())
        .startsWith("{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\",")
        .contains("\"release\":\"R", "\"distribution\":\"cairn\"", "\"plugin:memory\":");
  }

  @Test
  void alarmFailsOnlyTheChecksThatConcernIt() throws Exception {
    raise("NOSPACE");

    HttpResponse<String> health = server.get("/health");
    assertThat(health.statusCode()).isEqualTo(503);
    assertThat(health.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n");
    assertThat(server.get("/health?exclude=NOSPACE").statusCode()).isEqualTo(200);
    assertThat(server.get("/readyz").statusCode()).isEqualTo(200);

    raise("CORRUPT");

    assertThat(server.get("/readyz").statusCode()).isEqualTo(503);
    assertThat(server.get("/readyz").body())
        .contains("[-]data_corruption failed: alarm activated: CORRUPT\n");
    assertThat(server.get("/readyz?exclude=data_corruption").statusCode()).isEqualTo(200);
    assertThat(server.get("/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void memberWithDisputedDataIsAliveButNotReady() throws Exception {
    server.post("/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\"}");

    assertThat(server.get("/readyz").statusCode()).isEqualTo(503);
    assertThat(server.get("/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void repeatedFailureOfAProbeIsLoggedOnce() throws Exception {
    raise("CORRUPT");
    for (String path : List.of("/readyz", "/health", "/readyz", "/health")) {
      assertThat(server.get(path).statusCode()).isEqualTo(503);
    }
    server.close();

    assertThat(Files.readString(data.resolve("log")))
        .containsOnlyOnce("Health check error")
        .containsOnlyOnce("/health error");
  }

  private void raise(String alarm) throws Exception {
    server.post(
        "/v3/maintenance/alarm",
        "{\"action\":\"ACTIVATE\",\"memberID\":1,\"alarm\":\"" + alarm + "\"}");
  }

  @Test
  void pagesAnswerOnlyTheirMethodAndPath() throws Exception {
    HttpResponse<String> posted =
        server.send(server.request("/health").POST(BodyPublishers.noBody()));

    assertThat(posted.statusCode()).isEqualTo(405);
    assertThat(posted.headers().firstValue("allow")).hasValue("GET");
    assertThat(server.get("/health/").statusCode()).isEqualTo(404);
    assertThat(server.get("/").body()).isEqualTo("404 page not found\n");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    String twice = "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n".repeat(20);

    String responses =
        server.raw(twice + "GET /none HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");

    assertThat(responses.split("HTTP/1.1 200 OK", -1)).hasSize(21);
    assertThat(responses).contains("HTTP/1.1 404 Not Found").endsWith("404 page not found\n");
  }

  /** ApacheBench and old proxies are such clients. */
  @Test
  void clientsOfHttp10KeepTheirConnectionIfTheyAskForIt() throws Exception {
    String again = "GET /livez HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n";

    String responses = server.raw(again + again + "GET /livez HTTP/1.0\r\n\r\n");

    assertThat(responses.split("connection: keep-alive", -1)).hasSize(3);
    assertThat(responses.split("HTTP/1.1 200 OK", -1)).hasSize(4);
    assertThat(server.raw("POST /v3/maintenance/snapshot HTTP/1.0\r\n\r\n"))
        .contains("\r\n\r\n{\"result\":")
        .doesNotContain("transfer-encoding");
  }

  @Test
  void unreadableRequestGetsAStatusAndHarmsNoOther() throws Exception {
    assertThat(server.raw("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400 Bad Request");
    assertThat(server.raw("GET / HTTP/1.1\r\nA: " + "x".repeat(70_000) + "\r\n\r\n"))
        .startsWith("HTTP/1.1 431 ");
    assertThat(server.get("/health").statusCode()).isEqualTo(200);
  }
}
