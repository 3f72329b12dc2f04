// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apihttp.EmbeddedConnection;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sequences of requests on one connection, with and without pipelining. */
final class HttpConnectionHandlerTest {
  private static final String WEB_SOCKET =
      """
      GET /socket HTTP/1.1
      Host: a
      Connection: Upgrade
      Upgrade: websocket
      Sec-WebSocket-Version: 13
      Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==

      """;

  /** The paths of the requests that were begun. */
  private final List<String> begun = new ArrayList<>();

  /** The responders of requests for {@code /later}. The test sends these responses itself. */
  private final List<HttpResponder> later = new ArrayList<>();

  @AutoClose private final EmbeddedConnection connection = new EmbeddedConnection(this::begin);
  private final EmbeddedChannel channel = connection.channel;
  private int cancelled;

  private Exchange begin(HttpRequest request, HttpResponder response) {
    begun.add(request.uri());
    switch (request.uri()) {
      case "/later" -> later.add(response);
      case "/watch" -> {
        return new Exchange() {
          @Override
          public void body(ByteBuf part, boolean last) {
            // The request has no body.
          }

          @Override
          public boolean awaitsOthers() {
            return true;
          }

          @Override
          public void cancelled() {
            cancelled++;
          }
        };
      }
      case "/stream" -> {
        response.beginStream(HttpResponder.TEXT, EmptyHttpHeaders.INSTANCE);
        later.add(response);
      }
      case "/upload" -> {
        return (_, _) -> response.read(false); // There is no memory for the body.
      }
      case "/socket" -> {
        response.openWebSocket(1 << 20);
        return (_, _) -> bug();
      }
      case "/bug/at-once" -> bug();
      case "/bug/in-body" -> {
        return (_, _) -> bug();
      }
      case "/bug/in-task" -> response.execute(HttpConnectionHandlerTest::bug);
      case "/bug/in-result" -> response.when(CompletableFuture.completedFuture(1), _ -> bug());
      case "/bug/in-future" ->
          response.when(CompletableFuture.runAsync(() -> bug(), Runnable::run), _ -> {});
      default -> response.send(HttpResponseStatus.OK, HttpResponder.TEXT, "body");
    }
    return Exchange.IGNORES_BODY;
  }

  private static void bug() {
    throw new IllegalStateException("planted");
  }

  private static String get(String path, String... headers) {
    return "GET " + path + " HTTP/1.1\r\nHost: a\r\n" + String.join("", headers) + "\r\n";
  }

  private void answerLater() {
    later.removeFirst().send(HttpResponseStatus.OK, HttpResponder.TEXT, "");
    channel.runPendingTasks();
  }

  private int responses() {
    return connection.received().split("HTTP/1.1 ", -1).length - 1;
  }

  private void closeSendingSide() {
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
  }

  /** A single read of the socket may hold thousands of pipelined requests. */
  @Test
  void pipelinedRequestsAreChargedAndTakeNoStack() {
    connection.send(get("/later") + get("/").repeat(20_000));
    assertThat(begun).hasSize(1);
    assertThat(connection.memory.usedBytes()).isGreaterThan(20_000 * 500);

    answerLater();

    assertThat(responses()).isEqualTo(20_001);
    assertThat(connection.memory.usedBytes()).isLessThan(10_000);
  }

  @Test
  void nothingIsServedAfterTheLastRequest() {
    connection.send(get("/later", "Connection: close\r\n") + get("/waiting"));

    answerLater();

    assertThat(begun).containsExactly("/later");
    assertThat(channel.isOpen()).isFalse();
  }

  /** The bytes after a refused request may be its body, crafted to look like another request. */
  @Test
  void nothingIsServedAfterARefusedRequest() {
    connection.send(get("/later") + get("/first", "Expect: cake\r\n") + get("/second"));

    answerLater();

    assertThat(begun).containsExactly("/later");
    assertThat(responses()).isEqualTo(2);
  }

  @Test
  void bodyAfterAnotherRequestWaitsForMemory() {
    connection.send(get("/later") + get("/upload", "Content-Length: 99\r\n") + "a part");

    answerLater();

    assertThat(begun).containsExactly("/later", "/upload");
    assertThat(channel.config().isAutoRead()).isFalse();
  }

  @Test
  void restOfAnAnsweredRequestIsNotTakenForTheNextOne() {
    String body = get("/smuggled");
    connection.send(get("/", "Content-Length: " + body.length() + "\r\n"));

    connection.send(body + get("/next"));

    assertThat(begun).containsExactly("/", "/next");
  }

  @Test
  void pipelinedRequestIsToldToContinueInItsTurn() {
    connection.send(
        get("/later") + get("/upload", "Expect: 100-continue\r\nContent-Length: 1\r\n"));
    assertThat(connection.received()).isEmpty();

    answerLater();

    assertThat(connection.received()).startsWith("HTTP/1.1 200 ").contains("HTTP/1.1 100 ");
  }

  @Test
  void responseToHeadHasTheLengthAndNoBody() {
    connection.send(get("/").replace("GET", "HEAD"));

    assertThat(connection.received()).contains("content-length: 4").endsWith("\r\n\r\n");
  }

  @Test
  void clientGetsItsResponsesAfterItHasClosedItsSendingSide() {
    connection.send(get("/later") + get("/later") + get("/"));
    closeSendingSide();

    answerLater();
    assertThat(channel.isOpen()).isTrue();
    answerLater();

    assertThat(responses()).isEqualTo(3);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void clientWithoutRequestIsGoneWhenItClosesItsSendingSide() {
    connection.send(get("/"));

    closeSendingSide();

    assertThat(channel.isOpen()).isFalse();
  }

  /**
   * While the server has nothing to send, the end of input is the only sign that the client has
   * gone.
   */
  @Test
  void requestThatAwaitsOthersEndsWithTheSendingSideOfItsClient() {
    connection.send(get("/watch"));

    closeSendingSide();
    channel.runPendingTasks();

    assertThat(cancelled).isOne();
    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"/stream, true", "/later, false"})
  void silentClientIsCutOffUnlessItHasAStream(String path, boolean staysOpen) {
    connection.send(get(path, "Transfer-Encoding: chunked\r\n"));

    channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);

    assertThat(channel.isOpen()).isEqualTo(staysOpen);
  }

  @Test
  void bareLineFeedsEndTheLinesOfAHeadButNotThoseOfChunks() {
    connection.send("GET / HTTP/1.1\nHost: a\n\n");
    assertThat(connection.received()).startsWith("HTTP/1.1 200 ");

    connection.send(get("/later", "Transfer-Encoding: chunked\r\n") + "1\na\n0\n\n");

    assertThat(connection.received()).startsWith("HTTP/1.1 400 ");
  }

  @Test
  void incompleteHeadIsChargedByItsHeadersAndTheirNumberIsLimited() {
    connection.send("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(RequestDecoder.FIELDS_MAX));
    assertThat(connection.memory.usedBytes()).isGreaterThan(100 * RequestDecoder.FIELDS_MAX);

    connection.send("a:\r\n");

    assertThat(connection.received()).startsWith("HTTP/1.1 431 ");
  }

  @Test
  void incompleteRequestLineIsCharged() {
    connection.send("GET /" + "a".repeat(60_000));

    assertThat(connection.memory.usedBytes()).isGreaterThan(60_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"at-once", "in-body", "in-task", "in-result", "in-future"})
  void bugIsLoggedAndAnswered(String where) {
    connection.send(get("/bug/" + where) + get("/"));

    assertThat(connection.received()).startsWith("HTTP/1.1 500 ").contains("HTTP/1.1 200 ");
    assertThat(connection.errors).singleElement().asString().contains("planted");
  }

  @Test
  void bugInAStreamIsLoggedAndLeavesTheResponseIncomplete() {
    connection.send(get("/stream"));

    later.getFirst().guard(HttpConnectionHandlerTest::bug);

    assertThat(connection.received()).doesNotContain("0\r\n\r\n");
    assertThat(channel.isOpen()).isFalse();
    assertThat(connection.errors).singleElement().asString().contains("planted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET / HTTP/1.1\r\n", WEB_SOCKET})
  void exceptionsOfAConnectionAreLoggedUnlessTheyComeFromTheNetwork(String head) {
    try (EmbeddedConnection reset = new EmbeddedConnection(this::begin)) {
      reset.send(head);
      connection.send(head);

      reset.channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));
      channel.pipeline().fireExceptionCaught(new IllegalStateException("planted"));

      assertThat(reset.errors).isEmpty();
      assertThat(connection.errors).singleElement().asString().contains("planted");
      assertThat(List.of(reset.channel, channel)).noneMatch(Channel::isOpen);
    }
  }

  /** A frame of at most 125 bytes, masked with zeros. */
  private static String frame(int opcode, String payload) {
    return "%c%c\0\0\0\0%s".formatted(0x80 | opcode, 0x80 | payload.length(), payload);
  }

  @Test
  void clientThatDoesNotReadGetsAPongForItsLatestPingOnly() {
    connection.send(WEB_SOCKET);
    assertThat(connection.received()).startsWith("HTTP/1.1 101 ");
    connection.setWritable(false);

    connection.send(frame(9, "old").repeat(10_000) + frame(9, "new"));
    assertThat(connection.received()).isEmpty();
    connection.setWritable(true);

    assertThat(connection.received()).isEqualTo("\u008a\3new");
  }

  @Test
  void incompleteFrameOfAWebSocketIsCharged() {
    connection.send(WEB_SOCKET);

    connection.send("\u0081\u00fe\u00ff\u00ff\0\0\0\0" + "a".repeat(60_000));

    assertThat(connection.memory.usedBytes()).isGreaterThan(60_000);
  }

  @Test
  void bugInAWebSocketIsLoggedAndAnswered() {
    connection.send(WEB_SOCKET);

    connection.send(frame(1, "{}"));

    assertThat(connection.received()).contains("{\"code\":13,");
    assertThat(connection.errors).singleElement().asString().contains("planted");
  }

  @Test
  void handshakeWithoutAKeyIsTheErrorOfTheClient() {
    connection.send(WEB_SOCKET.replace("Sec-WebSocket-Key", "Other"));

    assertThat(connection.received()).startsWith("HTTP/1.1 400 ");
    assertThat(connection.errors).isEmpty();
  }
}
