// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RefusalPacerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long NO_DEADLINE = Long.MAX_VALUE;

  private long now = -5 * SECOND;
  private final RefusalPacer pacer = new RefusalPacer(() -> now);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 7})
  void attemptsOutlastTheDeadlineIfAllEndpointsRefuse(int endpoints) {
    for (long seconds : List.of(1L, 3L, 10L, 30L, 120L, 240L)) {
      assertThat(nanosOfAllAttempts(endpoints, seconds * SECOND))
          .isGreaterThanOrEqualTo(seconds * SECOND);
    }
    assertThat(nanosOfAllAttempts(endpoints, NO_DEADLINE)).isGreaterThan(300 * SECOND);
  }

  @Test
  void newRequestsLeaveAtOnceEvenIfTheyAreEqual() {
    for (int i = 0; i < 1_000; i++) {
      long remaining = 30 * SECOND - (i % 40) * MILLI;
      assertThat(pacer.waitNanos(7, remaining)).isZero();
      assertThat(pacer.waitNanos(i, NO_DEADLINE)).isZero();

      pacer.refused(7, remaining);
      pacer.refused(i, NO_DEADLINE);
      now += 50 * MILLI;
    }
  }

  @Test
  void requestThatIsTakenForAnOlderOneKeepsHalfItsTime() {
    for (int i = 0; i < 100; i++) {
      pacer.refused(7, 60 * SECOND);
      now += 500 * MILLI;
    }

    assertThat(pacer.waitNanos(7, 2 * SECOND)).isEqualTo(SECOND);
  }

  @Test
  void refusalsAreForgotten() {
    assertThat(pacer.isActive()).isFalse();
    pacer.refused(7, NO_DEADLINE);

    now += SECOND - 1;
    assertThat(pacer.waitNanos(7, NO_DEADLINE)).isPositive();
    now += 1;
    assertThat(pacer.waitNanos(7, NO_DEADLINE)).isZero();
    assertThat(pacer.isActive()).isTrue();
    now += 100 * SECOND;
    assertThat(pacer.isActive()).isFalse();
  }

  /** The Go client pauses for 25 ms whenever it has tried a majority of its endpoints. */
  private long nanosOfAllAttempts(int endpoints, long timeoutNanos) {
    List<RefusalPacer> members =
        Stream.generate(() -> new RefusalPacer(() -> now)).limit(endpoints).toList();
    long begun = now;
    for (int attempt = 1; attempt <= 100 && now - begun < timeoutNanos; attempt++) {
      RefusalPacer member = members.get(attempt % endpoints);
      long remaining = timeoutNanos == NO_DEADLINE ? NO_DEADLINE : timeoutNanos - (now - begun);
      now += member.waitNanos(7, remaining);
      member.refused(7, remaining);
      now += attempt % (endpoints / 2 + 1) == 0 ? 25 * MILLI : 0;
    }
    return now - begun;
  }
}
