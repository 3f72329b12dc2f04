// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests cross-origin requests. */
final class OriginsTest {
  private static final String OTHER = "Origin: http://localhost:8080\r\n";
  private static final String OWN = "Origin: http://localhost:2379\r\n";
  private static final String FORM = "POST /v3/kv/put";
  private static final String WEB_SOCKET =
      "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAA\r\n";

  @TempDir Path folder;

  private static String send(HttpServer server, String request, String headers) throws IOException {
    return sendTo(server, "localhost", request, headers);
  }

  private static String sendTo(HttpServer server, String host, String request, String headers)
      throws IOException {
    return server.raw(
        request
            + " HTTP/1.1\r\nHost: "
            + host
            + ":2379\r\nConnection: close\r\nContent-Length: 14\r\n"
            + headers
            + "\r\n{\"key\":\"YQ==\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--cors=", "--cors=https://admin.example.com", "--host-whitelist=localhost"})
  void foreignPagesAreRefused(String option) throws Exception {
    try (HttpServer server = HttpServer.start(folder, "--log-level=error", option)) {
      for (String origin : List.of(OTHER, "Origin: null\r\n", "Origin: *\r\n")) {
        assertThat(send(server, FORM, origin)).startsWith("HTTP/1.1 403 ");
        assertThat(send(server, "GET /v3/watch", origin + WEB_SOCKET)).startsWith("HTTP/1.1 403 ");
        assertThat(send(server, "GET /kv/a", origin))
            .startsWith("HTTP/1.1 403 ")
            .doesNotContainIgnoringCase("Allow-Origin");
      }

      assertThat(send(server, "GET /console/console.js", OTHER)).startsWith("HTTP/1.1 200 ");
      assertThat(send(server, FORM, "")).startsWith("HTTP/1.1 200 ");
      assertThat(send(server, "GET /kv/a", ""))
          .contains("Cross-Origin-Resource-Policy: same-origin");
      assertThat(send(server, FORM, OWN)).startsWith("HTTP/1.1 200 ");
      assertThat(send(server, FORM, OTHER + "Sec-Fetch-Site: same-origin\r\n"))
          .as("the console through a proxy")
          .startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void listedOriginMayWriteAndOtherHostIsToldTheOption() throws Exception {
    try (HttpServer server =
        HttpServer.start(
            folder,
            "--log-level=error",
            "--cors=http://localhost:8080",
            "--host-whitelist=localhost")) {
      assertThat(send(server, FORM, OTHER))
          .startsWith("HTTP/1.1 200 ")
          .contains("Access-Control-Allow-Origin: http://localhost:8080");
      assertThat(sendTo(server, "other.example", "GET /health", ""))
          .contains("\n--host-whitelist \"other.example\"")
          .doesNotContain("etcd");
    }
  }

  @Test
  void foreignHostNameServesProgramsButNoPage() throws Exception {
    try (HttpServer server =
        HttpServer.start(
            folder, "--log-level=error", "--advertise-client-urls=http://m1.example:2379")) {
      String host = "page.example";
      String origin = "Origin: http://page.example:2379\r\n";
      for (String request :
          List.of("GET /kv/a", "GET /kv?prefix=", "HEAD /kv/a", "GET /console", "GET /plugins/a")) {
        assertThat(sendTo(server, host, request, "")).startsWith("HTTP/1.1 421 ");
      }
      assertThat(sendTo(server, host, FORM, origin)).startsWith("HTTP/1.1 421 ");
      for (String browser : List.of("User-Agent: Mozilla/5.0\r\n", "Accept-Language: en\r\n")) {
        assertThat(sendTo(server, host, "GET /v3/watch", origin + WEB_SOCKET + browser))
            .startsWith("HTTP/1.1 421 ");
      }
      assertThat(sendTo(server, host, "GET /version", origin + WEB_SOCKET))
          .as("the headers of Python's websocket-client")
          .startsWith("HTTP/1.1 200 ");
      for (String request : List.of(FORM, "GET /health", "GET /version", "GET /metrics")) {
        assertThat(sendTo(server, host, request, "")).startsWith("HTTP/1.1 200 ");
      }
      for (String own : List.of("M1.example", "10.0.0.1", "[::1]", "localhost")) {
        assertThat(sendTo(server, own, "GET /kv/a", "")).startsWith("HTTP/1.1 200 ");
      }
      assertThat(send(server, FORM, "Origin: http://m1.example:2379\r\n"))
          .as("the console of a member")
          .contains("HTTP/1.1 200 ", "Access-Control-Allow-Origin: http://m1.example:2379");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--cors=*", "--cors=http://localhost:8080"})
  void admittedPageMayUseAnyHostName(String option) throws Exception {
    try (HttpServer server = HttpServer.start(folder, "--log-level=error", option)) {
      assertThat(sendTo(server, "store.example", FORM, OTHER)).startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void asteriskAdmitsAllPages() throws Exception {
    try (HttpServer server = HttpServer.start(folder, "--log-level=error", "--cors=*")) {
      assertThat(send(server, FORM, OTHER))
          .startsWith("HTTP/1.1 200 ")
          .contains("Access-Control-Allow-Origin: *");
    }
  }
}
