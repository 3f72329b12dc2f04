// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChunkSizeTest {
  private static final int REGION = 2 << 20;

  /** The size of an array header in the JVM's default mode. */
  private static final int HEADER = 16;

  @ParameterizedTest
  @ValueSource(
      ints = {
        ChunkSize.USUAL,
        ChunkSize.USUAL + 1,
        REGION,
        2 * REGION - HEADER,
        2 * REGION,
        10_000_000
      })
  void largeArrayFillsWholeRegions(int bytes) {
    int length = ChunkSize.forLarge(bytes);

    assertThat(length).isGreaterThanOrEqualTo(bytes);
    int beyond = (length + HEADER) % REGION;
    assertThat(beyond).as("bytes in the last region").isBetween(REGION - 64, REGION);
  }

  @ParameterizedTest
  @ValueSource(ints = {5000, ChunkSize.USUAL - 1})
  void recordThatFitsIntoOneRegionGetsNoMoreThanItNeeds(int bytes) {
    assertThat(ChunkSize.forLarge(bytes)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {4 << 20, 5 << 20, 8 << 20, 1 << 30})
  void arrayThatTakesARegionFillsIt(int budgetBytes) {
    assertThat(ChunkSize.within(budgetBytes)).isEqualTo(ChunkSize.USUAL);
  }
}
