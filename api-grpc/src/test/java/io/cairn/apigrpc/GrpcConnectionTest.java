// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.MethodTable;
import io.cairn.apigrpc.call.RequestHeaders;
import io.cairn.apigrpc.call.RequestReader;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.metrics.CallMetrics;
import io.cairn.apigrpc.service.ServiceBuilder;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.http2.Http2Handler;
import io.cairn.http2.Http2Options;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tracing.RequestTracer;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.Ticker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests gRPC's rules on top of HTTP/2 with requests that client libraries would not send. */
final class GrpcConnectionTest {
  private static final int MESSAGE_BYTES_MAX = 200_000;

  /** A header to add to or replace in a valid call, and the expected end of the response. */
  record Row(String name, String value, String answer) {}

  static final List<Row> REFUSED =
      List.of(
          new Row("content-type", "text/plain", ":status=415"),
          new Row("content-type", "application/grpc-web", ":status=415"),
          new Row("content-type", "application/grp", ":status=415"),
          new Row(":method", "GET", ":status=405"),
          new Row("grpc-timeout", "5", ":status=400"),
          new Row("grpc-timeout", "-5S", ":status=400"),
          new Row("grpc-timeout", "123456789S", ":status=400"),
          new Row("grpc-timeout", "0n", "grpc-status=4"),
          new Row("grpc-timeout", "1u", "grpc-status=4"),
          new Row("grpc-encoding", "snappy", "grpc-status=12"),
          new Row(":path", "/Echo", "malformed method name: \"/Echo\""),
          new Row(":path", "/a\r\n%\u00e9 /Echo", "unknown service a%0D%0A%25%C3%A9%20"),
          new Row(":path", "/" + "%".repeat(15_000) + "/Echo", "unknown service %25%25"),
          new Row(":status", "200", "RST_STREAM 1 PROTOCOL_ERROR"),
          new Row("connection", "close", "RST_STREAM 1 PROTOCOL_ERROR"));

  private final TransportFixture fixture = new TransportFixture();
  private final RequestMemoryLimiter memory = new RequestMemoryLimiter(1, 10_000);
  private final List<Bytes> received = new ArrayList<>();
  private final List<Caller> waiting = new ArrayList<>();
  private final EmbeddedClient client = new EmbeddedClient(this::connection);

  @AfterEach
  void close() {
    client.close();
    assertThat(fixture.logged()).isEmpty();
    assertThat(takeAllMemory().isTaken()).as("all places were given back").isTrue();
  }

  @ParameterizedTest(name = "{index}")
  @FieldSource("REFUSED")
  void invalidHeadersAreRefused(Row row) throws Exception {
    call(1, row.name, row.value);
    client.data(1, message(0, new byte[1]), true);

    assertThat(client.read().getFirst()).contains(row.answer);
    assertThat(received).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', ended without a request",
    "0000, unexpected EOF",
    "000000000261, unexpected EOF",
    "00000000000000000000, more than one request",
    "0200000000, payload format 2",
    "010000000161, invalid gzip data",
    "00ffffffff, 4294967295 vs. 200000"
  })
  void invalidMessagesAreRefused(String hex, String text) throws Exception {
    call(1, "grpc-encoding", "gzip");
    client.data(1, HexFormat.of().parseHex(hex), true);

    assertThat(client.read()).singleElement().asString().contains(text);
    assertThat(received).isEmpty();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void messageArrivesWholeHoweverItIsCutAndCompressed(long seed) throws Exception {
    Random random = new Random(seed);
    for (int stream = 1; stream < 100; stream += 2) {
      byte[] content = new byte[random.nextInt(190_000 >> (random.nextInt(4) * 4))];
      if (random.nextBoolean()) {
        random.nextBytes(content);
      }
      byte[] bytes = random.nextBoolean() ? message(0, content) : compressed(content);

      call(stream, "grpc-encoding", "gzip");
      for (int at = 0; at < bytes.length; ) {
        int end = Math.min(bytes.length, at + 1 + random.nextInt(1 << random.nextInt(15)));
        client.data(stream, Arrays.copyOfRange(bytes, at, end), end == bytes.length);
        at = end;
      }

      assertThat(client.read()).endsWith("TRAILERS " + stream + " grpc-status=0");
      assertThat(received.removeLast()).isEqualTo(Bytes.of(content));
    }
  }

  @Test
  void contentTypeIgnoresCase() {
    assertThat(List.of("application/grpc", "Application/GRPC", "APPLICATION/grpc;charset=utf-8"))
        .allMatch(RequestHeaders::isGrpc);
  }

  @Test
  void compressedMessageWaitsForMemoryOnlyIfItBecomesLarge() throws IOException {
    RequestMemoryLimiter.Place taken = takeAllMemory();

    call(1, "grpc-encoding", "gzip");
    client.data(1, compressed(new byte[70_000]), true);
    call(3, "grpc-encoding", "gzip");
    client.data(3, compressed(new byte[60_000]), true);
    taken.giveBack();
    client.passMillis(0);

    assertThat(received).map(Bytes::length).containsExactly(60_000, 70_000);
  }

  @Test
  void callsEndAtTheirDeadlinesInAnyOrder() throws Exception {
    List<String> timeouts = List.of("99999999H", "3S", "1000000u", "2000m");
    for (int i = 0; i < timeouts.size(); i++) {
      call(2 * i + 1, ":path", "/Test/Wait", "grpc-timeout", timeouts.get(i));
      client.data(2 * i + 1, message(0, new byte[0]), true);
    }

    for (int stream : List.of(5, 7, 3)) {
      client.passMillis(999);
      assertThat(client.read()).isEmpty();
      client.passMillis(1);
      assertThat(client.read())
          .singleElement()
          .asString()
          .startsWith("TRAILERS " + stream)
          .contains("grpc-status=4");
    }
    assertThat(waiting)
        .map(caller -> caller.call().ended())
        .containsExactly(false, true, true, true);
  }

  @Test
  void failureToBeginACallEndsOnlyThatCall() throws Exception {
    call(1, ":path", "/Test/Broken");
    call(3);
    client.data(3, message(0, new byte[1]), true);

    assertThat(client.read())
        .endsWith("TRAILERS 3 grpc-status=0")
        .first()
        .asString()
        .contains("grpc-status=13");
    assertThat(fixture.logged().removeFirst()).contains("planted");
  }

  private ChannelHandler connection(Channel channel) {
    CallEnvironment environment =
        new CallEnvironment(
            fixture.log(),
            MESSAGE_BYTES_MAX,
            memory,
            new ResponseMemoryLimiter(1 << 20, 10_000),
            new WatchMemoryLimiter(1 << 20, Ticker.systemTicker()),
            new CallMetrics(false),
            RequestTracer.OFF);
    ServerServiceDefinition service =
        new ServiceBuilder("Test", environment)
            .unary(
                "Take",
                bytes -> bytes,
                (_, bytes) -> CompletableFuture.completedFuture(received.add(bytes)),
                _ -> new Reply(0))
            .unary("Wait", bytes -> bytes, (caller, _) -> neverAnswer(caller), _ -> new Reply(0))
            .bidirectional(
                "Broken",
                (_, _, _) -> {
                  throw new IllegalStateException("planted");
                })
            .build();
    return new Http2Handler(
        new Http2Options(100, RequestReader.WINDOW_BYTES, 0, 0, 0),
        new GrpcConnection(channel, new MethodTable(List.of(service)), environment));
  }

  private CompletionStage<Boolean> neverAnswer(Caller caller) {
    waiting.add(caller);
    return new CompletableFuture<>();
  }

  private RequestMemoryLimiter.Place takeAllMemory() {
    return Objects.requireNonNull(memory.enter(1, () -> {}));
  }

  /**
   * Opens a stream with the headers of a valid call, modified by the name-value pairs in {@code
   * changes}.
   */
  private void call(int stream, String... changes) {
    Http2Headers headers = new DefaultHttp2Headers(false).method("POST").path("/Test/Take");
    headers.set("content-type", "application/grpc+proto");
    for (int i = 0; i < changes.length; i += 2) {
      headers.set(changes[i], changes[i + 1]);
    }
    client.headers(stream, headers);
  }

  private static byte[] compressed(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return message(1, bytes.toByteArray());
  }

  private static byte[] message(int format, byte[] content) {
    return ByteBuffer.allocate(5 + content.length)
        .put((byte) format)
        .putInt(content.length)
        .put(content)
        .array();
  }
}
