// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.FrameClient.Frame;
import io.cairn.http2.RecordingServer.Request;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests random conversations: valid input split anywhere, corrupt input, and random flow control.
 */
final class Http2FuzzTest {
  private static final int STREAMS = 5;

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void requestsArriveWholeHoweverTheyAreCut(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 30; round++) {
      List<byte[]> bodies = bodies(random, 40_000);

      List<Request> requests = serve(conversation(bodies, random), random);

      assertThat(requests).hasSize(STREAMS);
      for (int i = 0; i < STREAMS; i++) {
        assertThat(requests.get(i).headers).containsExactly(new HeaderField("number", "n" + i));
        assertThat(requests.get(i).body.toByteArray()).isEqualTo(bodies.get(i));
        assertThat(requests.get(i).events).containsExactly("last", "cancelled");
      }
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void damageCausesNoFailureAndLeavesNothingBehind(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 500; round++) {
      byte[] bytes = conversation(bodies(random, 8), random);
      for (int i = random.nextInt(4); i >= 0; i--) {
        bytes[random.nextInt(bytes.length)] =
            (byte) random.nextInt(random.nextBoolean() ? 10 : 256);
      }

      for (Request request : serve(bytes, random)) {
        assertThat(request.events).endsWith("cancelled").doesNotHaveDuplicates();
      }
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void responsesUseTheWindowsFullyAndNeverExceedThem(long seed) {
    Random random = new Random(seed);
    RecordingServer server = new RecordingServer();
    try (FrameClient client = server.connect()) {
      client.greet();
      List<ByteBuf> unread = new ArrayList<>();
      for (int i = 0; i < STREAMS; i++) {
        client.send(Frame.headers(2 * i + 1));
        unread.add(Unpooled.buffer());
      }
      long[] credit = new long[STREAMS];
      long shared = Frames.DEFAULT_WINDOW_BYTES;
      int initial = Frames.DEFAULT_WINDOW_BYTES;

      for (int step = 0; step < 2000; step++) {
        int chosen = random.nextInt(STREAMS);
        int amount = 1 + random.nextInt(1 << random.nextInt(18));
        switch (random.nextInt(4)) {
          case 0 -> {
            byte[] data = bytes(random, amount);
            unread.get(chosen).writeBytes(data);
            server.requests.get(chosen).write(data);
          }
          case 1 -> {
            credit[chosen] += amount;
            client.send(Frame.of(Frames.WINDOW_UPDATE, 0, 2 * chosen + 1, amount));
          }
          case 2 -> {
            shared += amount;
            client.send(Frame.of(Frames.WINDOW_UPDATE, 0, 0, amount));
          }
          default -> {
            initial = amount;
            client.send(Frame.setting(Frames.INITIAL_WINDOW_SIZE, amount));
          }
        }
        for (Frame frame : client.frames()) {
          if (frame.type() == Frames.DATA) {
            int i = frame.stream() / 2;
            int length = frame.payload().length();
            assertThat((long) length).isBetween(1L, Math.min(shared, initial + credit[i]));
            assertThat(frame.payload().toByteArray())
                .isEqualTo(ByteBufUtil.getBytes(unread.get(i).readSlice(length)));
            credit[i] -= length;
            shared -= length;
          }
        }
        for (int i = 0; i < STREAMS; i++) {
          if (unread.get(i).isReadable()) {
            assertThat(Math.min(shared, initial + credit[i])).as("unused window").isNotPositive();
          }
        }
      }
    }
  }

  private static List<Request> serve(byte[] bytes, Random random) {
    RecordingServer server = new RecordingServer();
    try (FrameClient client = server.connect()) {
      for (byte[] piece : cut(bytes, 18, random)) {
        client.sendBytes(piece);
      }
    }
    assertThat(server.failures).isEmpty();
    return server.requests;
  }

  static byte[] conversation(List<byte[]> bodies, Random random) {
    List<Frame> frames = new ArrayList<>(List.of(Frame.setting(Frames.INITIAL_WINDOW_SIZE, 9)));
    for (int i = 0; i < STREAMS; i++) {
      int stream = 2 * i + 1;
      frames.add(padded(Frames.HEADERS, Frames.PRIORITIZED, stream, new byte[5], random));
      for (byte[] piece :
          cut(Frame.headers(0, "number", "n" + i).payload().toByteArray(), 6, random)) {
        frames.add(new Frame(Frames.CONTINUATION, 0, stream, Bytes.of(piece)));
      }
      frames.add(Frame.of(Frames.CONTINUATION, Frames.END_HEADERS, stream));
      for (byte[] piece : cut(bodies.get(i), 14, random)) {
        frames.add(padded(Frames.DATA, 0, stream, piece, random));
      }
      frames.add(Frame.of(Frames.DATA, Frames.END_STREAM, stream));
      frames.add(Frame.of(Frames.WINDOW_UPDATE, 0, stream, 1));
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(FrameClient.PREFACE);
    frames.forEach(frame -> all.writeBytes(frame.encoded()));
    return all.toByteArray();
  }

  private static Frame padded(int type, int flags, int stream, byte[] content, Random random) {
    int padding = random.nextInt(4);
    ByteBuffer payload = ByteBuffer.allocate(1 + content.length + padding);
    payload.put((byte) padding).put(content);
    return new Frame(type, flags | Frames.PADDED, stream, Bytes.of(payload.array()));
  }

  /** Splits the bytes into pieces whose sizes span all orders of magnitude below 2^{@code bits}. */
  private static List<byte[]> cut(byte[] bytes, int bits, Random random) {
    List<byte[]> pieces = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += pieces.getLast().length) {
      int end = at + 1 + random.nextInt(1 << random.nextInt(bits));
      pieces.add(Arrays.copyOfRange(bytes, at, Math.min(end, bytes.length)));
    }
    return pieces;
  }

  static List<byte[]> bodies(Random random, int bytesMax) {
    return Stream.generate(() -> bytes(random, random.nextInt(bytesMax))).limit(STREAMS).toList();
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
