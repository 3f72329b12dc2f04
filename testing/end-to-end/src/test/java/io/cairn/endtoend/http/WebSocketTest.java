// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static io.cairn.endtoend.http.HttpServer.base64;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The JSON gateway over WebSockets, as browsers use it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WebSocketTest {
  private HttpServer server;

  /** Collects the received messages. */
  private static final class Received implements WebSocket.Listener {
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final StringBuilder parts = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
      parts.append(text);
      if (last) {
        messages.add(parts.toString());
        parts.setLength(0);
      }
      return WebSocket.Listener.super.onText(socket, text, last);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      messages.add("closed " + status);
      return WebSocket.Listener.super.onClose(socket, status, reason);
    }

    String next() throws InterruptedException {
      return String.valueOf(messages.poll(30, TimeUnit.SECONDS));
    }
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = HttpServer.start(folder);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  void watchTakesRequestsAndSendsResults() throws Exception {
    Received received = new Received();
    WebSocket socket = server.webSocket("/v3/watch", received);

    for (String key : List.of("ws/a", "ws/b")) {
      var _ = socket.sendText("{\"create_request\":{\"key\":\"" + base64(key) + "\"}}", true);
      assertThat(received.next()).contains("\"created\":true");
    }
    var _ = server.put("/kv/ws/b", "1");
    assertThat(received.next()).startsWith("{\"result\":").contains("\"events\"");

    var _ = socket.sendClose(WebSocket.NORMAL_CLOSURE, "");
    assertThat(received.next()).isEqualTo("closed 1000");
  }

  @Test
  void singleAnswerIsFollowedByTheClose() throws Exception {
    Received received = new Received();
    WebSocket socket = server.webSocket("/v3/kv/range", received);

    var _ = socket.sendText("{\"key\":\"" + base64("ws/none") + "\"}", true);

    assertThat(received.next()).startsWith("{\"header\":");
    assertThat(received.next()).isEqualTo("closed 1000");
  }

  @Test
  void longAnswerIsOneMessage() throws Exception {
    server.put("/kv/ws/long", "é".repeat(100_000));
    Received received = new Received();
    WebSocket socket = server.webSocket("/v3/kv/range", received);

    var _ = socket.sendText("{\"key\":\"" + base64("ws/long") + "\"}", true);

    assertThat(received.next()).contains(base64("é".repeat(100_000))).endsWith("\"count\":\"1\"}");
    assertThat(received.next()).isEqualTo("closed 1000");
  }

  @Test
  void refusalIsAMessage() throws Exception {
    Received received = new Received();
    WebSocket socket = server.webSocket("/v3/kv/range", received);

    var _ = socket.sendText("{}", true);

    assertThat(received.next()).contains("key is not provided");
  }

  @Test
  void requestAfterARefusedVersionIsServed() throws Exception {
    String responses =
        server.raw(
            """
            GET /v3/watch HTTP/1.1
            Host: a
            Connection: Upgrade
            Upgrade: websocket
            Sec-WebSocket-Version: 99

            GET /livez HTTP/1.1
            Host: a
            Connection: close

            """
                .replace("\n", "\r\n"));

    assertThat(responses)
        .startsWith("HTTP/1.1 426 ")
        .contains("sec-websocket-version: 13", "HTTP/1.1 200 OK");
  }
}
