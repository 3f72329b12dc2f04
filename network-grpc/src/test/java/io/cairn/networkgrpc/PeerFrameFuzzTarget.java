// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;

/**
 * The input is read as a batch of frames and as a handshake. Each decoder must refuse it with
 * {@link MalformedInput} or return a value that survives a round trip.
 */
final class PeerFrameFuzzTarget {
  private PeerFrameFuzzTarget() {}

  static List<byte[]> seeds() {
    return List.of(
        encode(Stream.of(Frame.Kind.values()).map(k -> new Frame(k, 7, Bytes.utf8("a"))).toList()),
        new Handshake(1, 2, 3, 4, 5, List.of("http://a:1", "https://b:2"), Bytes.utf8("evidence"))
            .encode());
  }

  static void check(byte[] input) throws MalformedInput {
    checkBatch(input);
    checkHandshake(input);
  }

  private static void checkBatch(byte[] input) {
    List<Frame> frames;
    try {
      frames = FrameBatch.parse(Bytes.of(input));
    } catch (MalformedInput e) {
      return;
    }
    assertThat(encode(frames)).isEqualTo(input);
    assertThat(FrameBatch.sizeOf(frames)).isEqualTo(input.length);
  }

  private static void checkHandshake(byte[] input) throws MalformedInput {
    Handshake handshake;
    try {
      handshake = Handshake.parse(input);
    } catch (MalformedInput e) {
      return;
    }
    assertThat(Handshake.parse(handshake.encode())).isEqualTo(handshake);
  }

  private static byte[] encode(List<Frame> frames) {
    ByteBuf encoded = Unpooled.buffer();
    FrameBatch.write(frames, encoded);
    return ByteBufUtil.getBytes(encoded);
  }
}
