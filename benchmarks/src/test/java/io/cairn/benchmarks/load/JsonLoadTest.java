// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the JDK's HTTP server in place of a gateway. */
final class JsonLoadTest {
  private static final double SECONDS_MAX = 30;

  private final Set<String> requests = new ConcurrentSkipListSet<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private HttpServer server;

  /** How many bytes each response has. */
  private volatile int responseBytes = 2;

  private volatile boolean chunked;
  private volatile int status = 200;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/v3/kv/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    threads.close();
  }

  private void respond(HttpExchange exchange) throws IOException {
    requests.add(
        exchange.getRequestURI()
            + " "
            + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    exchange.sendResponseHeaders(status, chunked ? 0 : responseBytes);
    exchange.getResponseBody().write("x".repeat(responseBytes).getBytes(UTF_8));
    exchange.close();
  }

  private LoadResult count(Workload workload, int count) throws IOException {
    try (LoadGenerator generator =
        new LoadGenerator(List.of(server.getAddress()), workload, List.of(), _ -> {})) {
      return generator.runCount(count, SECONDS_MAX);
    }
  }

  @Test
  void putAndGetAreJsonObjects() throws IOException {
    Workload puts = Workload.of(Operation.JSONPUT, 1, 1).withValues(3);

    assertThat(count(puts, 1).failed()).isZero();
    assertThat(count(Workload.of(Operation.JSONGET, 1, 1), 1).failed()).isZero();

    assertThat(requests)
        .hasSize(2)
        .anyMatch(put -> put.matches("/v3/kv/put \\{\"key\":\"MDAwMDAwMDA=\",\"value\":\".{4}\"}"))
        .contains("/v3/kv/range {\"key\":\"MDAwMDAwMDA=\"}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void responsesOfAnyLengthAreReadWhole(boolean inChunks) throws IOException {
    chunked = inChunks;
    responseBytes = 100_000;

    LoadResult result = count(Workload.of(Operation.JSONGET, 8, 100), 200);

    assertThat(result.failed()).as(result.lastFailure()).isZero();
    assertThat(result.requests()).isEqualTo(200);
  }

  @Test
  void refusalsAreCountedWithTheResponse() throws IOException {
    status = 503;

    LoadResult result = count(Workload.of(Operation.JSONPUT, 2, 10), 10);

    assertThat(result.failed()).isEqualTo(10);
    assertThat(result.lastFailure()).startsWith("HTTP/1.1 503 ").endsWith("\r\n\r\nxx");
  }

  @Test
  void connectionCarriesOneRequestAtATime() {
    Workload puts = new Workload(Operation.JSONPUT, 2, 4, 0, 10, 16, 1, false, 0, 0, false);

    assertThatThrownBy(() -> count(puts, 10))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("only 1 ", "not 2");
  }
}
