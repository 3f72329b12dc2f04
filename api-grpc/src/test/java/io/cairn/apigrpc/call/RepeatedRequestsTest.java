// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

final class RepeatedRequestsTest {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 30_000 * MILLI;

  private long now;
  private final RepeatedRequests repeats = new RepeatedRequests(() -> now);

  @Test
  void clientWithOneEndpointWaitsLongBeforeItsAttemptsAreUsedUp() {
    assertThat(refusalsOf(25, () -> TIMEOUT - now)).isLessThan(15);

    assertThat(repeats.arrived("a", 2, TIMEOUT)).as("its other requests").isTrue();
    assertThat(repeats.arrived("b", 1, TIMEOUT - now)).as("another client").isFalse();
  }

  @Test
  void requestWithoutADeadlineWaitsButSaysNothingOfItsConnection() {
    assertThat(refusalsOf(25, () -> Long.MAX_VALUE)).isLessThan(15);

    assertThat(repeats.isCaptive("a")).isFalse();
  }

  @Test
  void newRequestsWithEqualContentAreNotRepeats() {
    assertThat(refusalsOf(5, () -> TIMEOUT)).isEqualTo(100);
    assertThat(refusalsOf(150, () -> Long.MAX_VALUE)).isEqualTo(100);
  }

  @Test
  void everythingIsForgottenWhenTheRefusalsEnd() {
    var _ = refusalsOf(25, () -> TIMEOUT - now);

    now += 11_000 * MILLI;

    assertThat(repeats.arrived("a", 1, TIMEOUT - now)).isFalse();
    assertThat(repeats.isActive()).isFalse();
  }

  @Test
  void floodDisplacesTheOldestRequests() {
    var _ = refusalsOf(25, () -> Long.MAX_VALUE);

    for (int content = 0; content < 10_000; content++) {
      var _ = repeats.arrived("b", content, TIMEOUT);
    }

    assertThat(repeats.arrived("a", 1, Long.MAX_VALUE)).isFalse();
  }

  /** Sends equal requests until one may wait, at most 100 times. */
  private int refusalsOf(long pauseMillis, LongSupplier timeout) {
    int refusals = 0;
    while (refusals < 100 && !repeats.arrived("a", 1, timeout.getAsLong())) {
      repeats.refused();
      refusals++;
      now += pauseMillis * MILLI;
    }
    return refusals;
  }
}
