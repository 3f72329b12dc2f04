// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SecondaryCacheTest {
  private static final long MIB = 1 << 20;
  private static final long IDLE_MILLIS = SecondaryCache.IDLE_NANOS / 1_000_000;
  private static final Bytes RECORD = Bytes.of(new byte[4000]);

  /** The records total 64 MB. */
  private static final int RECORDS = 16_000;

  private final VirtualTime time = new VirtualTime();
  private long limitBytes = 1024 * MIB;
  private final SecondaryCache cache =
      new SecondaryCache(_ -> limitBytes, time, time.lane("background"), time);

  @AfterEach
  void close() {
    cache.close();
  }

  /** Reads the first records as the store does, and returns the number of cache hits. */
  private int read(int records) {
    int hits = 0;
    for (int main = 0; main < records; main++) {
      if (cache.find(main, 0) != null) {
        hits++;
      } else {
        cache.offer(main, 0, RECORD, true);
        time.run();
      }
    }
    return hits;
  }

  private void fill() {
    for (int i = 0; i < 3; i++) {
      var _ = read(RECORDS);
    }
  }

  @Test
  void scanThatReadsEachRecordOnceTakesNoMemory() {
    assertThat(read(10 * RECORDS)).isZero();

    assertThat(cache.bytes()).isZero();
    assertThat(time.timers()).isZero();
  }

  @Test
  void scansThatLieFarApartTakeNoMemory() {
    for (int i = 0; i < 3; i++) {
      assertThat(read(RECORDS)).isZero();
      assertThat(cache.bytes()).isZero();
      time.passMillis(2 * IDLE_MILLIS);
    }
  }

  @Test
  void recordsAreKeptFromTheirSecondRead() {
    var _ = read(RECORDS);
    var _ = read(RECORDS);

    assertThat(read(RECORDS)).isGreaterThan(RECORDS * 95 / 100);
    time.passMillis(3000);
    assertThat(cache.bytes()).isBetween(60 * MIB, 80 * MIB);
  }

  @Test
  void memoryOfRecordsThatAreNoLongerReadIsReturned() {
    var _ = read(2 * RECORDS);
    var _ = read(2 * RECORDS);
    assertThat(cache.bytes()).isGreaterThan(120 * MIB);

    for (int minute = 0; minute < 11; minute++) {
      time.passMillis(60_000);
      assertThat(read(RECORDS / 10)).as("minute %d", minute).isGreaterThan(RECORDS / 11);
    }
    assertThat(cache.bytes()).as("three segments of each shard").isBetween(6 * MIB, 49 * MIB);

    time.passMillis(2 * IDLE_MILLIS + 5000);
    assertThat(cache.bytes()).isZero();
    assertThat(time.timers()).as("an empty cache does not wake the lane").isZero();

    fill();
    assertThat(read(RECORDS)).isGreaterThan(RECORDS * 95 / 100);
  }

  @Test
  void memoryIsReturnedWhenTheMachineNeedsIt() {
    fill();

    limitBytes = 50 * MIB;
    time.passMillis(1000);
    assertThat(cache.bytes()).isBetween(16 * MIB, 50 * MIB);
    fill();
    assertThat(cache.bytes()).isBetween(16 * MIB, 50 * MIB);

    limitBytes = 0;
    time.passMillis(2000);
    assertThat(cache.bytes()).isZero();
    fill();
    assertThat(cache.bytes()).isZero();
  }

  @Test
  void recordsThatAreTooLargeAreNotKept() {
    fill();
    Bytes largest = Bytes.of(new byte[SecondaryCache.RECORD_BYTES_MAX]);
    Bytes tooLarge = Bytes.of(new byte[SecondaryCache.RECORD_BYTES_MAX + 1]);

    for (int i = 0; i < 3; i++) {
      for (long main = 0; main < 50; main++) {
        cache.offer(main, 1, largest, true);
        cache.offer(main, 2, tooLarge, true);
        time.run();
      }
    }

    assertThat(LongStream.range(0, 50))
        .allSatisfy(main -> assertThat(cache.find(main, 1)).isEqualTo(largest))
        .allMatch(main -> cache.find(main, 2) == null);
  }
}
