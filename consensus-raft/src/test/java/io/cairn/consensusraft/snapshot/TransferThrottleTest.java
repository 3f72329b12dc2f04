// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rate limit for outgoing snapshots. */
final class TransferThrottleTest {
  private static final long MILLI = 1_000_000;

  private static final long LATER = 60_000 * MILLI;

  // A part of a thousand bytes takes a millisecond at the maximum rate.
  private final TransferThrottle transferThrottle = new TransferThrottle(1_000_000, 0);

  @Test
  void beginsAtOnce() {
    assertThat(transferThrottle.waitNanos(0)).isZero();
  }

  @Test
  void rateIsLimitedWhenWorkTakesNoTime() {
    long now = LATER;
    for (int i = 0; i < 10; i++) {
      transferThrottle.sent(1_000, now);
      now += transferThrottle.waitNanos(now);
    }

    assertThat(now - LATER).isEqualTo(10 * MILLI);
  }

  @Test
  void partsSentEarlyAreCounted() {
    transferThrottle.sent(1_000, LATER);
    transferThrottle.sent(1_000, LATER);

    assertThat(transferThrottle.waitNanos(LATER)).isEqualTo(2 * MILLI);
  }

  @Test
  void slowPartIsFollowedAtOnce() {
    transferThrottle.sent(1_000, LATER - 3 * MILLI);

    assertThat(transferThrottle.waitNanos(LATER)).isNotPositive();
  }

  @Test
  void unusedRateIsNotMadeUpFor() {
    transferThrottle.sent(1_000, LATER);

    assertThat(transferThrottle.waitNanos(LATER)).isEqualTo(MILLI);
  }

  @Test
  void unlimitedTransferNeverPauses() {
    TransferThrottle unbounded = new TransferThrottle(0, 0);

    unbounded.sent(1 << 20, 0);

    assertThat(unbounded.waitNanos(0)).isNotPositive();
  }
}
