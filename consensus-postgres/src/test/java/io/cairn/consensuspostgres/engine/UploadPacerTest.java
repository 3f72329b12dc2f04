// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads a snapshot in virtual time, to a database that takes one chunk per millisecond. */
final class UploadPacerTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int CHUNKS = 1000;
  private static final long CHUNK_BYTES = 100_000;
  private static final long LOG_START = 7;
  private static final StoredSnapshot PREVIOUS = new StoredSnapshot(1, LOG_START, 1, 1);

  private final UploadPacer pacer = new UploadPacer();

  @Test
  void uploadLeavesMostOfTheTimeToLightWrites() {
    assertThat(uploadMillis(PREVIOUS, 500)).isEqualTo(5L * CHUNKS);
  }

  @ParameterizedTest
  @ValueSource(longs = {5_000, 10_000, 15_000})
  void logGrowsByAtMostASixthOfTheSnapshot(long logBytesPerMilli) {
    assertThat(uploadMillis(PREVIOUS, logBytesPerMilli) * logBytesPerMilli)
        .isLessThanOrEqualTo(CHUNKS * CHUNK_BYTES / 6 + CHUNK_BYTES);
  }

  @Test
  void uploadIsOverdueOnlyBeyondTheSlack() {
    long segmentBytes = UploadPacer.SLACK_BYTES + 1000;
    pacer.observe(new Head(1, 1, 9, 1, 1, LOG_START, 8, segmentBytes, PREVIOUS, false, 0, false));

    assertThat(pacer.isOverdue(5999)).isTrue();
    assertThat(pacer.isOverdue(6000)).isFalse();
  }

  @Test
  void throttleCarriesADebtButLapsesWithoutGrants() {
    WriteThrottle throttle = new WriteThrottle(100, 0);
    assertThat(throttle.allowedBytes(0)).isEqualTo(Long.MAX_VALUE);

    throttle.grant(10, 0);
    throttle.sent(50);
    throttle.grant(10, 99);

    assertThat(throttle.allowedBytes(198)).isEqualTo(-30);
    assertThat(throttle.allowedBytes(199)).isEqualTo(Long.MAX_VALUE);
    throttle.grant(10, 199);
    assertThat(throttle.allowedBytes(199)).isEqualTo(10);
  }

  @Test
  void uploadThatOtherMembersWaitForNeverPauses() {
    assertThat(uploadMillis(StoredSnapshot.NONE, 0)).isEqualTo(CHUNKS);
  }

  @Test
  void stallOfTheDatabaseIsNotMultiplied() {
    assertThat(pacer.pauseNanos(CHUNK_BYTES, 10_000 * MILLISECOND)).isEqualTo(100 * MILLISECOND);
  }

  private long uploadMillis(StoredSnapshot previous, long logBytesPerMilli) {
    long millis = 0;
    for (int chunk = 1; chunk <= CHUNKS; chunk++) {
      millis++;
      pacer.observe(
          new Head(
              1, 1, 9, 1, 1, LOG_START, 8, millis * logBytesPerMilli, previous, false, 0, false));
      millis += pacer.pauseNanos(chunk * CHUNK_BYTES, MILLISECOND) / MILLISECOND;
    }
    return millis;
  }
}
