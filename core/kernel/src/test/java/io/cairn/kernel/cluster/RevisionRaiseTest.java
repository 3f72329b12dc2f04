// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class RevisionRaiseTest {
  private static final long RAISED_BY_R9 = 1_798_000_000_000_000L;

  @Test
  void clockCountsTenMicrosecondsAndStaysBelowFifteenDigits() {
    assertThat(onClock(5, "2027-01-01T00:00:00Z")).hasValue(365 * 86_400 * 100_000L);
    assertThat(onClock(5, "2057-09-01T00:00:00Z").orElseThrow()).isLessThan(100_000_000_000_000L);
  }

  @Test
  void storeWithFifteenDigitsGoesOnWithMicroseconds() {
    assertThat(onClock(RAISED_BY_R9, "2027-01-01T00:00:00Z")).hasValue(1_798_761_600_000_000L);
    assertThat(onClock(RevisionRaise.ORDINARY_LIMIT, "2027-01-01T00:00:00Z"))
        .hasValue(1_798_761_600_000_000L);
  }

  @Test
  void clockThatIsWrongOrNotAheadChoosesNothing() {
    assertThat(onClock(5, "1970-01-01T00:01:00Z")).isEmpty();
    assertThat(onClock(5, "2026-01-01T00:01:00Z")).isEmpty();
    assertThat(onClock(5, "2099-01-01T00:00:00Z")).isEmpty();
    assertThat(onClock(365 * 86_400 * 100_000L, "2027-01-01T00:00:00Z")).isEmpty();
    assertThat(onClock(RAISED_BY_R9, "2026-06-01T00:00:00Z")).isEmpty();
  }

  @Test
  void loggedRaisesKeepTheirMeaning() {
    assertThat(RevisionRaise.after(5, RAISED_BY_R9)).isEqualTo(RAISED_BY_R9);
    assertThat(RevisionRaise.after(5, 4)).isEqualTo(1_000_000_005);
    assertThat(RevisionRaise.after(5, 1L << 53)).isEqualTo(1_000_000_005);
  }

  private static OptionalLong onClock(long revision, String time) {
    return RevisionRaise.findOnClock(revision, Instant.parse(time).toEpochMilli());
  }
}
