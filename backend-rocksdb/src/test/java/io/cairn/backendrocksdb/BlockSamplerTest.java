// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Searches a table whose blocks have one byte each, and end with the given keys. */
final class BlockSamplerTest {
  private static final int SAMPLES = 400;

  private final SplittableRandom random = new SplittableRandom(1);
  private int questions;

  @Test
  void searchFindsKeysOfAnyLength() {
    byte[] alphabet = {0, 1, 2, (byte) 0x80, (byte) 0xff};

    sample(
        Stream.generate(
                () -> {
                  byte[] key = new byte[random.nextInt(1, 9)];
                  for (int i = 0; i < key.length; i++) {
                    key[i] = alphabet[random.nextInt(alphabet.length)];
                  }
                  return ByteBuffer.wrap(key);
                })
            .distinct()
            .limit(2000)
            .map(ByteBuffer::array));
  }

  @Test
  void revisionIsFoundWithFewerQuestionsThanItHasBytes() {
    sample(
        IntStream.range(0, 10_000)
            .mapToObj(
                i -> ByteBuffer.allocate(17).putLong(5_000_000 + 3 * i).put((byte) '_').array()));

    assertThat(questions / SAMPLES).isLessThan(17);
  }

  private void sample(Stream<byte[]> keys) {
    byte[][] sorted = keys.sorted(Arrays::compareUnsigned).toArray(byte[][]::new);
    var search =
        new BlockSampler.Search(key -> {
          questions++;
          int at = Arrays.binarySearch(sorted, key, Arrays::compareUnsigned);
          return at < 0 ? -at - 1 : at;
        });
    for (int i = 0; i < SAMPLES; i++) {
      int offset = random.nextInt(sorted.length);
      assertThat(search.keyAt(offset)).isEqualTo(sorted[offset]);
    }
  }
}
