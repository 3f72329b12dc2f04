// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Small records must need few fetches, and large records must need little memory. */
final class FetchSizeTest {
  private final FetchSize size = new FetchSize();

  @ParameterizedTest
  @CsvSource({"300, 256", "20000, 53", "1500000, 1"})
  void secondFetchExpectsRecordsLikeTheFirst(long recordBytes, int wanted) {
    int first = size.next(Long.MAX_VALUE);

    size.fetched(first, first * recordBytes);

    assertThat(size.next(Long.MAX_VALUE)).isEqualTo(wanted);
    assertThat(size.next(1)).isEqualTo(1);
  }

  @Test
  void thirdAttemptCannotExceedItsLimit() {
    size.fetched(4, 40);

    size.exceeded(size.next(Long.MAX_VALUE));
    size.exceeded(size.next(Long.MAX_VALUE));

    assertThat(FetchSize.bytesMax(size.next(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
  }
}
