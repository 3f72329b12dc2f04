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
      convergenceMonitor.sent(PART, last, revision);
    }

    assertThat(convergenceMonitor.isLost()).isFalse();
  }

  @Test
  void convergesWhileRoundsGetShorter() {
    assertThat(isLostWithWritesPerPart(3)).isFalse();
  }

  @Test
  void doesNotConvergeWhenWritesAreAsFastAsTheTransfer() {
    assertThat(isLostWithWritesPerPart(10)).isTrue();
  }

  /** The monitor detects this after at most one and a half rounds have been sent. */
  @Test
  void doesNotConvergeWhenSecondRoundExceedsHalfOfFirst() {
    convergenceMonitor.begin(revision);
    convergenceMonitor.sent(10 * PART, 1000, 2000);

    convergenceMonitor.sent(5 * PART, 1500, 2000);
    assertThat(convergenceMonitor.isLost()).isFalse();

    convergenceMonitor.sent(1, 1501, 2000);
    assertThat(convergenceMonitor.isLost()).isTrue();
  }

  @Test
  void staysLost() {
    convergenceMonitor.begin(revision);
    convergenceMonitor.sent(10 * PART, 1000, 2000);
    convergenceMonitor.sent(9 * PART, 2000, 2001);

    convergenceMonitor.sent(1, 2001, 2001);

    assertThat(convergenceMonitor.isLost()).isTrue();
  }

  /**
   * Sends ten revisions per part. Stops when everything is sent, or when the amount sent far
   * exceeds the initial size.
   */
  private boolean isLostWithWritesPerPart(int writes) {
    convergenceMonitor.begin(revision);
    for (long last = 10; last <= revision && last < 10_000; last += 10) {
      revision += writes;
      convergenceMonitor.sent(PART, last, revision);
    }
    return convergenceMonitor.isLost();
  }
}
