// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static io.cairn.backendrocksdb.GarbageTolerance.REST_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GarbageToleranceTest {
  private final GarbageTolerance tolerance = new GarbageTolerance();

  @Test
  void tableRestsOnlyAfterItsMergesHaveEnded() {
    tolerance.swept(false, 0);
    assertThat(tolerance.bytesMax(3000, 0)).isEqualTo(300);
    tolerance.swept(true, 0);
    assertThat(tolerance.bytesMax(3000, 0)).isEqualTo(300);

    tolerance.swept(false, 0);

    assertThat(tolerance.bytesMax(3000, 0)).isEqualTo(1000);
  }

  @Test
  void furtherSweepsDoNotProlongTheRest() {
    beginRest();

    tolerance.swept(false, REST_NANOS - 1);

    assertThat(tolerance.bytesMax(3000, REST_NANOS - 1)).isEqualTo(1000);
    assertThat(tolerance.bytesMax(3000, REST_NANOS)).isEqualTo(300);
  }

  @Test
  void excessDuringTheRestIsMergedDownToATenth() {
    beginRest();

    tolerance.swept(true, 1);

    assertThat(tolerance.bytesMax(3000, 1)).isEqualTo(300);
  }

  @Test
  void restTakesLittleSpaceInALargeTable() {
    beginRest();

    assertThat(tolerance.bytesMax(400L << 20, 0)).isEqualTo(64L << 20);
    assertThat(tolerance.bytesMax(10L << 30, 0)).isEqualTo(1L << 30);
  }

  private void beginRest() {
    tolerance.swept(true, 0);
    tolerance.swept(false, 0);
  }
}
