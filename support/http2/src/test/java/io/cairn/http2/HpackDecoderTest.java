// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the decoder with Netty's implementation of RFC 7541. */
final class HpackDecoderTest {
  private final HpackDecoder decoder = new HpackDecoder();

  @Test
  void staticTableIsThatOfTheStandard() throws Exception {
    for (int index = 1; index <= 61; index++) {
      byte[] block = {(byte) (0x80 | index)};

      assertThat(decoder.decode(block, 0, 1)).isEqualTo(byNetty(block));
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void blocksOfAConnectionAreDecodedWhileItsTableChanges(long seed) throws Exception {
    Random random = new Random(seed);
    List<HeaderField> known = Stream.generate(() -> field(random)).limit(200).toList();
    try (var encoder =
        new DefaultHttp2HeadersEncoder((_, value) -> value.length() % 7 == 0, true, 64, 0)) {
      for (int round = 0; round < 1000; round++) {
        if (random.nextInt(50) == 0) {
          encoder.maxHeaderTableSize(random.nextBoolean() ? 4096 : random.nextInt(4096));
        }
        List<HeaderField> fields = random.ints(8, 0, known.size()).mapToObj(known::get).toList();
        Http2Headers headers = new DefaultHttp2Headers(false);
        fields.forEach(field -> headers.add(field.name(), field.value()));
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(1, headers, block);

        assertThat(decoder.decode(block.array(), 0, block.writerIndex())).isEqualTo(fields);
      }
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void randomHuffmanCodesAreDecodedOrRefusedAsByNetty(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 5000; round++) {
      byte[] block = new byte[3 + random.nextInt(8)];
      block[0] = 0x01;
      block[1] = (byte) (0x80 | (block.length - 2));
      for (int i = 2; i < block.length; i++) {
        block[i] = (byte) (random.nextInt(3) == 0 ? -1 : random.nextInt());
      }

      assertThat(unlessRefused(() -> decoder.decode(block, 0, block.length)))
          .isEqualTo(unlessRefused(() -> byNetty(block)));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "80",
        "be",
        "ff",
        "ffffffffff0f",
        "40",
        "41",
        "410261",
        "3fe21f",
        "8220",
        "0181ff"
      })
  void malformedBlockIsRefused(String hex) {
    byte[] block = HexFormat.of().parseHex(hex);

    assertThatThrownBy(() -> decoder.decode(block, 0, block.length))
        .isInstanceOfSatisfying(
            ProtocolViolation.class,
            e -> assertThat(e.code).isEqualTo(ErrorCode.COMPRESSION_ERROR));
  }

  @Test
  void listBeyondTheLimitStillChangesTheTable() throws Exception {
    byte[] block = HexFormat.of().parseHex("82".repeat(2000) + "4001610162" + "be");

    assertThat(decoder.decode(block, 0, block.length - 1)).isNull();
    assertThat(decoder.decode(block, block.length - 1, block.length))
        .containsExactly(new HeaderField("a", "b"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 126, 127, 128, 254, 255, 256, 8000})
  void nettyDecodesEncodedValuesOfAnyLength(int length) throws Exception {
    List<HeaderField> fields = List.of(new HeaderField("name", "v".repeat(length)));

    assertThat(byNetty(HeaderBlock.of(fields).bytes)).isEqualTo(fields);
  }

  /**
   * Returns a random field. The value is mostly letters, so that the encoder chooses Huffman coding
   * even if the value contains rare bytes.
   */
  private static HeaderField field(Random random) {
    StringBuilder value = new StringBuilder();
    for (int i = random.nextInt(1 << random.nextInt(13)); i > 0; i--) {
      value.append(
          (char) (random.nextInt(12) == 0 ? random.nextInt(256) : 'a' + random.nextInt(5)));
    }
    return new HeaderField("name" + random.nextInt(20), value.toString());
  }

  private static List<HeaderField> byNetty(byte[] block) throws Http2Exception {
    List<HeaderField> fields = new ArrayList<>();
    new DefaultHttp2HeadersDecoder(false)
        .decodeHeaders(1, Unpooled.wrappedBuffer(block))
        .forEach(each ->
            fields.add(new HeaderField(each.getKey().toString(), each.getValue().toString())));
    return fields;
  }

  private interface Decoding {
    @Nullable List<HeaderField> run() throws Http2Exception, ProtocolViolation;
  }

  private static Optional<List<HeaderField>> unlessRefused(Decoding decoding) {
    try {
      return Optional.ofNullable(decoding.run());
    } catch (Http2Exception | ProtocolViolation e) {
      return Optional.empty();
    }
  }
}
