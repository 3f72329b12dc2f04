// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.DataFormatException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompressionTest {
  private static Bytes compress(byte[] content) {
    byte[] buffer = Arrays.copyOf(content, content.length + Compression.tableBytes(content.length));
    return Bytes.of(buffer, 0, Compression.compress(buffer, 0, content.length));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 4",
    "100, 0, 108",
    "131072, 0, 1000",
    "131073, 0, 1000",
    "300000, 300000, 300016",
    "3000000, 200000, 1100000"
  })
  void contentSurvivesAndShrinksUnlessItIsRandom(int length, int randomBytes, int storedMax)
      throws DataFormatException {
    byte[] random = new byte[randomBytes];
    new Random(1).nextBytes(random);
    byte[] content = Arrays.copyOf(random, length);

    Bytes stored = compress(content);

    assertThat(stored.length()).isLessThanOrEqualTo(storedMax);
    assertThat(Compression.expand(stored, length)).isEqualTo(Bytes.of(content));
  }

  @ParameterizedTest
  @CsvSource({
    "100000, 99999",
    "50000, 100000",
    "100001, 200000",
    "2000000000, 2000000000",
    "-1, 100000"
  })
  void falseOrExcessiveLengthIsRefused(int declared, long bytesMax) {
    byte[] stored = compress(new byte[100_000]).toByteArray();

    ByteBuffer.wrap(stored).putInt(stored.length - Integer.BYTES, declared);

    assertThatThrownBy(() -> Compression.expand(Bytes.of(stored), bytesMax))
        .isInstanceOf(DataFormatException.class);
  }
}
