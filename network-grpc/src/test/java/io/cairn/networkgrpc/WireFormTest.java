// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.Seeds;
import io.cairn.http2.HeaderField;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the wire format between members. It must not change, because other versions read it. */
final class WireFormTest {
  private static final List<Frame> FRAMES =
      List.of(
          Frame.message(Bytes.utf8("m")),
          new Frame(Frame.Kind.REQUEST, 0x0102, Bytes.utf8("q")),
          new Frame(Frame.Kind.RESPONSE, -1, Bytes.EMPTY),
          new Frame(Frame.Kind.FAILURE, 1, Bytes.utf8("no")),
          Frame.PING,
          Frame.PONG);

  private static final String ENCODED =
      "00000002"
          + "00"
          + "6d"
          + "0000000a"
          + "01"
          + "0000000000000102"
          + "71"
          + "00000009"
          + "02"
          + "ffffffffffffffff"
          + "0000000b"
          + "03"
          + "0000000000000001"
          + "6e6f"
          + "00000001"
          + "04"
          + "00000001"
          + "05";

  private static List<Frame> read(byte[] bytes) throws MalformedInput {
    return FrameBatch.parse(Bytes.of(bytes));
  }

  /**
   * An unknown refusal must not count as UNWELCOME, which makes a member abandon its data
   * directory. The later release may mean something less severe.
   */
  @Test
  void unknownRefusalOfLaterReleaseIsOnlyShown() {
    Rejection rejection =
        Rejection.of(
            List.of(
                new HeaderField("cairn-refusal", "TOO_MANY_OF_YOU"),
                new HeaderField("grpc-message", "try again")));

    assertThat(rejection)
        .isEqualTo(new Rejection(PeerNetwork.Refusal.UNINTELLIGIBLE, "TOO_MANY_OF_YOU: try again"));
  }

  @Test
  void framesAreWrittenAsTheyAlwaysWere() {
    ByteBuf written = Unpooled.buffer();

    FrameBatch.write(FRAMES, written);

    assertThat(ByteBufUtil.hexDump(written)).isEqualTo(ENCODED);
    assertThat(FrameBatch.sizeOf(FRAMES)).isEqualTo(written.readableBytes());
  }

  @Test
  void framesAreReadAsTheyWereWritten() throws MalformedInput {
    assertThat(read(HexFormat.of().parseHex(ENCODED))).isEqualTo(FRAMES);
    assertThat(read(new byte[0])).isEmpty();
  }

  @Test
  void greetingIsWrittenAsItAlwaysWas() throws MalformedInput {
    Handshake handshake = new Handshake(1, 2, 3, 4, 5, List.of("http://a:1"), Bytes.EMPTY);

    byte[] bytes = handshake.encode();

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "0001"
                + "0001"
                + "0000000000000001"
                + "0000000000000002"
                + "0000000000000003"
                + "0000000000000004"
                + "0000000000000005"
                + "01"
                + "000a"
                + "687474703a2f2f613a31");
    assertThat(Handshake.parse(bytes)).isEqualTo(handshake);
  }

  @Test
  void evidenceFollowsTheUrls() throws MalformedInput {
    Handshake without = new Handshake(1, 2, 3, 4, 5, List.of("http://a:1"), Bytes.EMPTY);
    Handshake with = new Handshake(1, 2, 3, 4, 5, List.of("http://a:1"), Bytes.utf8("run"));

    String bytes = HexFormat.of().formatHex(with.encode());

    assertThat(bytes).isEqualTo(HexFormat.of().formatHex(without.encode()) + "0003" + "72756e");
    assertThat(Handshake.parse(with.encode())).isEqualTo(with);
  }

  @Test
  void greetingOfALaterVersionIsReadIfThatStillSpeaksThisOne() throws MalformedInput {
    Handshake handshake = new Handshake(1, 2, 3, 4, 5, List.of(), Bytes.EMPTY);
    byte[] later = Arrays.copyOf(handshake.encode(), handshake.encode().length + 9);
    later[1] = 7;

    assertThat(Handshake.parse(later)).isEqualTo(handshake);

    later[3] = 2;
    assertThatThrownBy(() -> Handshake.parse(later))
        .isInstanceOf(MalformedInput.class)
        .hasMessageContainingAll("2 to 7", "1 to 1");
  }

  static Stream<Long> seeds() {
    return Seeds.ofThisRun();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void brokenBytesAreReadOrRefusedAndNothingElse(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 2000; i++) {
      byte[] frames = HexFormat.of().parseHex(ENCODED);
      byte[] greeting =
          new Handshake(1, 2, 3, 4, 5, List.of("http://a:1", "b"), Bytes.utf8("run")).encode();
      damage(frames, random);
      damage(greeting, random);
      byte[] shorter = Arrays.copyOf(frames, random.nextInt(frames.length + 1));

      refusesOrReads(() -> assertThat(read(frames)).isNotNull());
      refusesOrReads(() -> assertThat(read(shorter)).isNotNull());
      refusesOrReads(() -> assertThat(Handshake.parse(greeting)).isNotNull());
      refusesOrReads(() ->
          assertThat(Handshake.parse(Arrays.copyOf(greeting, random.nextInt(greeting.length + 1))))
              .isNotNull());
    }
  }

  private static void damage(byte[] bytes, SplittableRandom random) {
    for (int i = random.nextInt(4); i > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
  }

  /** Decodes input that may be damaged. */
  private interface Reading {
    void read() throws MalformedInput;
  }

  private static void refusesOrReads(Reading reading) {
    try {
      reading.read();
    } catch (MalformedInput e) {
      assertThat(e.reason()).isNotEmpty();
    }
  }
}
