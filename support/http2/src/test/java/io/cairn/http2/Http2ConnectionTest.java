// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.FrameClient.Frame;
import io.cairn.http2.RecordingServer.Request;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the rules of RFC 9113 and the limits of a connection. */
final class Http2ConnectionTest {
  private static final Frame PING = Frame.of(Frames.PING, 0, 0, 0, 7);
  private static final Frame BEGUN_HEADERS = Frame.of(Frames.HEADERS, 0, 3);

  /**
   * The frames to send after opening stream 1, and the expected prefix of the server's last frame.
   */
  record Row(String what, String answer, List<Frame> frames) {
    Row(String what, String answer, Frame... frames) {
      this(what, answer, List.of(frames));
    }

    @Override
    public String toString() {
      return what;
    }
  }

  private static final String PROTOCOL = "GOAWAY 1 PROTOCOL_ERROR";
  private static final String SIZE = "GOAWAY 1 FRAME_SIZE_ERROR";
  private static final String FLOW = "GOAWAY 1 FLOW_CONTROL_ERROR";

  static final List<Row> VIOLATIONS =
      List.of(
          new Row("long frame", SIZE, Frame.data(1, new byte[16_385], false)),
          new Row("data without a stream", PROTOCOL, Frame.of(Frames.DATA, 0, 0)),
          new Row("data on an idle stream", PROTOCOL, Frame.of(Frames.DATA, 0, 3)),
          new Row("long padding", PROTOCOL, Frame.of(Frames.DATA, Frames.PADDED, 1, 4 << 24)),
          new Row("missing padding", SIZE, Frame.of(Frames.DATA, Frames.PADDED, 1)),
          new Row("even stream", PROTOCOL, Frame.headers(2)),
          new Row("stream opened twice", PROTOCOL, Frame.headers(1)),
          new Row("interrupted headers", PROTOCOL, BEGUN_HEADERS, PING),
          new Row("lone continuation", PROTOCOL, Frame.of(Frames.CONTINUATION, 0, 1)),
          new Row(
              "other continuation", PROTOCOL, BEGUN_HEADERS, Frame.of(Frames.CONTINUATION, 0, 5)),
          new Row(
              "bad block",
              "GOAWAY 1 COMPRESSION_ERROR",
              Frame.of(Frames.HEADERS, Frames.END_HEADERS, 3, -1)),
          new Row("push", PROTOCOL, Frame.of(Frames.PUSH_PROMISE, 0, 1, 2)),
          new Row("short ping", SIZE, Frame.of(Frames.PING, 0, 0, 0)),
          new Row("ping on a stream", PROTOCOL, Frame.of(Frames.PING, 0, 1, 0, 0)),
          new Row("short reset", SIZE, Frame.of(Frames.RST_STREAM, 0, 1)),
          new Row("short setting", SIZE, Frame.of(Frames.SETTINGS, 0, 0, 0)),
          new Row("small frames", PROTOCOL, Frame.setting(Frames.MAX_FRAME_SIZE, 16_383)),
          new Row("large initial window", FLOW, Frame.setting(Frames.INITIAL_WINDOW_SIZE, -1)),
          new Row("large window", FLOW, update(0, Integer.MAX_VALUE)),
          new Row("empty update", PROTOCOL, update(0, 0)),
          new Row(
              "large stream window",
              "RST_STREAM 1 FLOW_CONTROL_ERROR",
              update(1, Integer.MAX_VALUE)),
          new Row("empty stream update", "RST_STREAM 1 PROTOCOL_ERROR", update(1, 0)),
          new Row("data behind the end", "RST_STREAM 1 STREAM_CLOSED", end(1), end(1)),
          new Row(
              "data beyond the window",
              "RST_STREAM 1 FLOW_CONTROL_ERROR",
              Collections.nCopies(5, Frame.data(1, new byte[14_001], false))),
          new Row("pings", "GOAWAY 1 ENHANCE_YOUR_CALM too_many_pings", PING, PING, PING, PING));

  private final RecordingServer server = new RecordingServer();
  private final FrameClient client = server.connect();

  @BeforeEach
  void greet() {
    client.greet();
  }

  @AfterEach
  void close() {
    client.close();
    assertThat(server.failures).isEmpty();
    assertThat(server.endings).hasSize(1);
  }

  @ParameterizedTest
  @FieldSource("VIOLATIONS")
  void violationEndsTheStreamOrTheConnection(Row row) {
    Request request = open(1);

    row.frames.forEach(client::send);

    assertThat(client.read().getLast()).startsWith(row.answer);
    client.passMillis(1_000);
    assertThat(client.channel().isOpen()).isEqualTo(row.answer.startsWith("RST_STREAM"));
    assertThat(request.events).endsWith("cancelled");
  }

  @Test
  void responsesOfOneTurnShareOneBuffer() {
    List<Request> requests = List.of(open(1), open(3));
    client.send(end(1), end(3));

    for (Request request : requests) {
      request.stream.writeHeaders(RecordingServer.OK);
      request.write(new byte[30]);
      request.stream.writeTrailers(RecordingServer.END);
    }
    client.passMillis(0);

    assertThat(client.channel().outboundMessages()).hasSize(1);
    assertThat(client.read())
        .hasSize(6)
        .endsWith("HEADERS 3 :status=200", "DATA 3 30", "TRAILERS 3 result=0");
  }

  @Test
  void responseWithoutTrailersEndsWithAnEmptyFrameOfData() {
    Request request = open(1);
    client.send(end(1));

    request.stream.writeHeaders(RecordingServer.OK);
    request.stream.writeTrailers(HeaderBlock.of(List.of()));

    assertThat(client.read()).containsExactly("HEADERS 1 :status=200", "DATA 1 0");
    assertThat(request.events).containsExactly("last", "complete");
  }

  @Test
  void earlyResponseStopsTheRequestAndItsLateFramesAreIgnored() {
    Request request = open(1);

    request.stream.writeTrailers(RecordingServer.END);
    client.send(end(1), update(1, 1), Frame.of(Frames.RST_STREAM, 0, 1, 8), Frame.of(99, 0, 1));

    assertThat(client.read()).containsExactly("TRAILERS 1 result=0", "RST_STREAM 1 NO_ERROR");
    assertThat(request.events).containsExactly("complete");
  }

  @Test
  void streamsTakeTurns() {
    Request first = open(1);
    Request second = open(3);

    first.write(new byte[40_000]);
    second.write(new byte[10]);

    assertThat(client.read())
        .containsExactly("DATA 1 16375", "DATA 3 10", "DATA 1 16375", "DATA 1 7250");
    assertThat(first.events).containsExactly("writable", "taken");
  }

  @Test
  void resetDropsWhatIsQueued() {
    Request request = open(1);
    request.write(new byte[200_000]);

    client.send(Frame.of(Frames.RST_STREAM, 0, 1, 8));

    assertThat(request.events).containsExactly("dropped", "cancelled");
  }

  @Test
  void fullSocketHoldsDataBackWhateverTheWindows() {
    Request request = open(1);
    client.send(update(0, 1 << 30), update(1, 1 << 30));
    client.socketFull(true);

    request.write(new byte[1 << 20]);
    client.passMillis(0);
    assertThat(request.stream.sentBytes())
        .as("eight frames fill eight TLS records")
        .isEqualTo(FrameWriter.DATA_BYTES_MAX - 8 * Frames.HEADER_BYTES);

    client.socketFull(false);
    assertThat(client.read()).hasSize(65);
  }

  @Test
  void clientThatReadsNoAcknowledgementsIsNotRead() {
    client.socketFull(true);
    byte[] settings = Frame.of(Frames.SETTINGS, 0, 0).encoded();
    ByteArrayOutputStream many = new ByteArrayOutputStream();
    while (many.size() <= FrameWriter.UNSENT_BYTES_MAX) {
      many.writeBytes(settings);
    }

    client.sendBytes(many.toByteArray());
    assertThat(client.channel().config().isAutoRead()).isFalse();

    client.socketFull(false);
    assertThat(client.channel().config().isAutoRead()).isTrue();
  }

  @Test
  void streamBeyondTheLimitIsRefused() {
    for (int i = 0; i <= RecordingServer.OPTIONS.streamsMax(); i++) {
      client.send(Frame.headers(2 * i + 1));
    }

    assertThat(client.read()).containsExactly("RST_STREAM 4001 REFUSED_STREAM");
  }

  @Test
  void resetOfAnUnopenedStreamIsIgnored() {
    client.send(Frame.of(Frames.RST_STREAM, 0, 3, 8), Frame.headers(5));

    assertThat(client.read()).isEmpty();
    assertThat(server.requests).hasSize(1);
  }

  @Test
  void largeHeadersEndTheirStreamAndEndlessOnesTheConnection() {
    Bytes field = Frame.headers(0, "token", "t".repeat(16_000)).payload();

    client.send(BEGUN_HEADERS);
    Collections.nCopies(5, new Frame(Frames.CONTINUATION, 0, 3, field)).forEach(client::send);
    client.send(
        Frame.of(Frames.CONTINUATION, Frames.END_HEADERS, 3), Frame.of(Frames.HEADERS, 0, 5));
    Collections.nCopies(9, new Frame(Frames.CONTINUATION, 0, 5, field)).forEach(client::send);

    assertThat(client.read())
        .containsExactly(
            "TRAILERS 3 :status=431",
            "RST_STREAM 3 NO_ERROR",
            "GOAWAY 3 PROTOCOL_ERROR a header block has more than 131072 bytes");
  }

  @Test
  void smallerHeaderTableIsConfirmedInTheNextBlock() {
    client.send(Frame.setting(Frames.HEADER_TABLE_SIZE, 0));

    open(1).stream.writeHeaders(RecordingServer.OK);

    assertThat(client.frames().getLast().payload().toByteArray()).containsExactly(0x20, 0x88);
  }

  @Test
  void pingsBehindResponsesOrInTimeAreAnswered() {
    Request request = open(1);

    for (int i = 0; i < 5; i++) {
      request.write(new byte[1]);
      client.send(PING);
    }
    for (int i = 0; i < 5; i++) {
      client.passMillis(5_000);
      client.send(PING);
    }

    assertThat(client.read()).filteredOn("PING ack"::equals).hasSize(10);
  }

  @Test
  void silentClientIsPingedAndDroppedUnlessItAnswers() {
    client.passMillis(60_000);
    client.send(Frame.of(Frames.PING, Frames.ACK, 0, 0, 0));
    client.passMillis(59_999);
    assertThat(client.read()).containsExactly("PING");

    client.passMillis(1);
    client.passMillis(20_000);

    assertThat(client.read()).containsExactly("PING", "GOAWAY 0 NO_ERROR ping timeout");
    assertClosesAfterLingering();
  }

  @Test
  void clientThatSendsNoSettingsIsDropped() {
    try (FrameClient mute = new RecordingServer().connect()) {
      mute.sendBytes(FrameClient.PREFACE);

      mute.passMillis(1000 * Http2Handler.PREFACE_SECONDS_MAX);

      mute.passMillis(1_000);
      assertThat(mute.channel().isOpen()).isFalse();
    }
  }

  @Test
  void drainingServesStreamsThatWereOnTheirWay() {
    var _ = client.channel().pipeline().close();
    Request late = open(1);
    client.send(end(1), Frame.of(Frames.PING, Frames.ACK, 0, 0, 1), Frame.headers(3));

    late.stream.writeTrailers(RecordingServer.END);

    assertThat(client.read())
        .containsExactly(
            "GOAWAY 2147483647 NO_ERROR",
            "PING",
            "GOAWAY 1 NO_ERROR",
            "RST_STREAM 3 REFUSED_STREAM",
            "TRAILERS 1 result=0");
    assertClosesAfterLingering();
  }

  @Test
  void drainingDoesNotWaitForASilentClient() {
    var _ = client.channel().pipeline().close();

    client.passMillis(5_000);

    assertThat(client.read()).endsWith("GOAWAY 0 NO_ERROR");
    assertClosesAfterLingering();
  }

  @Test
  void drainingEndsWhenTheClientResetsItsLastStream() {
    client.send(Frame.headers(1));
    var _ = client.channel().pipeline().close();
    client.passMillis(5_000);
    assertThat(client.read()).endsWith("GOAWAY 1 NO_ERROR");

    client.send(Frame.of(Frames.RST_STREAM, 0, 1, 8));

    assertClosesAfterLingering();
  }

  @Test
  void readThatIsNeverCompletedIsAnswered() {
    client.channel().pipeline().fireChannelRead(Unpooled.wrappedBuffer(PING.encoded()));

    assertThat(client.read()).containsExactly("PING ack");
  }

  private void assertClosesAfterLingering() {
    client.send(update(0, 1));
    assertThat(client.channel().isOpen()).isTrue();
    client.passMillis(1_000);
    assertThat(client.channel().isOpen()).isFalse();
  }

  private Request open(int stream) {
    client.send(Frame.headers(stream));
    return server.requests.getLast();
  }

  private static Frame end(int stream) {
    return Frame.of(Frames.DATA, Frames.END_STREAM, stream);
  }

  private static Frame update(int stream, int increment) {
    return Frame.of(Frames.WINDOW_UPDATE, 0, stream, increment);
  }
}
