// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class IssuerDocumentsTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final HttpServer issuer =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  IssuerDocumentsTest() throws IOException {
    issuer.start();
  }

  @AfterEach
  void stop() {
    timer.shutdownNow();
    issuer.stop(0);
  }

  @Test
  void responseThatNeverPausesForLongButNeverEndsTimesOut() {
    HttpHandler trickle =
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          Runnable space =
              () -> {
                try {
                  exchange.getResponseBody().write(' ');
                  exchange.getResponseBody().flush();
                } catch (IOException closedByTheClient) {
                  timer.shutdown();
                }
              };
          var _ = timer.scheduleAtFixedRate(space, 0, 10, TimeUnit.MILLISECONDS);
        };

    assertThatThrownBy(() -> fetch(trickle, Duration.ofMillis(300))).hasMessageContaining("300 ms");
  }

  @Test
  void documentMayHaveTheLimitButNoMore() throws Exception {
    assertThat(fetch(respond(200, IssuerDocuments.BYTES_MAX), LONG))
        .hasSize(IssuerDocuments.BYTES_MAX);
    assertThatThrownBy(() -> fetch(respond(200, IssuerDocuments.BYTES_MAX + 1), LONG))
        .isInstanceOf(IOException.class);
  }

  @Test
  void errorPageIsNotADocument() {
    assertThatThrownBy(() -> fetch(respond(503, 10), LONG)).hasMessageEndingWith("status 503");
  }

  private static HttpHandler respond(int status, int bytes) {
    return exchange -> {
      try (exchange) {
        exchange.sendResponseHeaders(status, bytes);
        exchange.getResponseBody().write(new byte[bytes]);
      }
    };
  }

  private String fetch(HttpHandler handler, Duration timeout) throws Exception {
    var context = issuer.createContext("/", handler);
    try {
      String url = "http://127.0.0.1:" + issuer.getAddress().getPort();
      return IssuerDocuments.fetch(url, SSLContext.getDefault(), timeout);
    } finally {
      issuer.removeContext(context);
    }
  }
}
