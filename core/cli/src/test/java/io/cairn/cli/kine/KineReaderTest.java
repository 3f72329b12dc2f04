// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.kine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KineReaderTest {
  @ParameterizedTest
  @CsvSource({"100, 100, 32", "100, 1000000, 125000", "2048, 1000000, 16384", "2000000, 1000, 32"})
  void pageIsAnEighthOfTheKeysUnlessItsRecordsAreLarge(int recordBytes, long total, long keys) {
    assertThat(KineReader.nextPageKeys(List.of(Bytes.of(new byte[recordBytes])), total))
        .isEqualTo(keys);
  }
}
