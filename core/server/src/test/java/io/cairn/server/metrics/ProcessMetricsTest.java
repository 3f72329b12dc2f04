// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ProcessMetricsTest {
  @Test
  void residentMemoryDoesNotDependOnTheSizeOfPages() {
    assertThat(ProcessMetrics.residentBytes(List.of("Name:\tjava", "VmRSS:\t  524288 kB")))
        .isEqualTo(512L << 20);
    assertThat(ProcessMetrics.residentBytes(List.of())).isZero();
  }
}
