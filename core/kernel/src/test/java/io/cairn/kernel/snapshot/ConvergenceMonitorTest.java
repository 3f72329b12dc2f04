// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the detection of a store that grows too fast for a snapshot transfer to finish. */
final class ConvergenceMonitorTest {
  private static final int PART = 100;

  private final ConvergenceMonitor convergenceMonitor = new ConvergenceMonitor();
  private long revision = 1000;

  @Test
  void convergesWithoutWrites() {
    convergenceMonitor.begin(revision);

    for (long last = 10; last <= revision; last += 10) {
      convergenceMonitor.sent(PART, last);
    }

    assertThat(convergenceMonitor.fallsBehind()).isFalse();
  }

  @Test
  void convergesWhenWritesAreSlow() {
    assertThat(fallsBehindWithWritesPerPart(3)).isFalse();
  }

  @Test
  void doesNotConvergeWhenWritesAreAsFastAsTheTransfer() {
    assertThat(fallsBehindWithWritesPerPart(10)).isTrue();
  }

  @Test
  void fallsBehindWhenNewRecordsExceedHalfOfTheOldOnes() {
    convergenceMonitor.begin(revision);
    convergenceMonitor.sent(10 * PART, 1000);

    convergenceMonitor.sent(5 * PART, 1500);
    assertThat(convergenceMonitor.fallsBehind()).isFalse();

    convergenceMonitor.sent(1, 1501);
    assertThat(convergenceMonitor.fallsBehind()).isTrue();
  }

  @Test
  void convergesIfTheLastRevisionFillsManyParts() {
    convergenceMonitor.begin(revision);

    for (int part = 0; part < 10; part++) {
      convergenceMonitor.sent(PART, revision);
    }

    assertThat(convergenceMonitor.fallsBehind()).isFalse();
  }

  /**
   * Sends ten revisions per part. Stops when everything is sent, or when the amount sent far
   * exceeds the initial size.
   */
  private boolean fallsBehindWithWritesPerPart(int writes) {
    convergenceMonitor.begin(revision);
    for (long last = 10; last <= revision && last < 10_000; last += 10) {
      revision += writes;
      convergenceMonitor.sent(PART, last);
    }
    return convergenceMonitor.fallsBehind();
  }
}
