// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DefaultLimitsTest {
  private static final long GIB = 1 << 30;
  private static final long REQUEST_BYTES_MAX = 1_572_864;

  @Test
  void storeWithSpaceForItsHistoryFits() {
    assertThat(DefaultLimits.compare(GIB, REQUEST_BYTES_MAX - 100)).isEmpty();
  }

  @Test
  void storeOfMoreThanHalfTheQuotaNeedsALargerOne() {
    assertThat(DefaultLimits.compare(GIB + 1, 0))
        .singleElement()
        .asString()
        .contains("--quota-backend-bytes", "2147483650");
    assertThat(DefaultLimits.compare(2 * GIB, 0))
        .singleElement()
        .asString()
        .contains("--quota-backend-bytes");
  }

  @Test
  void requestIsLargerThanItsKeysAndValues() {
    assertThat(DefaultLimits.compare(0, REQUEST_BYTES_MAX - 99))
        .singleElement()
        .asString()
        .contains("--max-request-bytes", "1835008");
  }
}
