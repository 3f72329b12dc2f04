// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordCacheTest {
  private static final long MIB = 1 << 20;
  private static final Bytes SMALL = Bytes.of(new byte[300]);
  private static final int RECORDS = 100_000;

  private final VirtualTime time = new VirtualTime();
  private final TestSpareMemory spare = new TestSpareMemory(1);
  private final RecordCache cache =
      new RecordCache(4 * MIB, spare, time, time.lane("background"), time);

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void singleScansAndPeriodicListsOfLargeRecordsBorrowNothing() {
    var _ = read(RECORDS, SMALL);
    for (int list = 0; list < 5; list++) {
      time.passMillis(10_000);
      var _ = read(5000, Bytes.of(new byte[8000]));
    }

    assertThat(cache.borrowedBytes()).isZero();
    assertThat(cache.ownBytes()).isLessThanOrEqualTo(4 * MIB);
    assertThat(time.timers()).isZero();
  }

  @Test
  void occasionalRepeatsDoNotAdmitAList() {
    Bytes pod = Bytes.of(new byte[8000]);
    for (int list = 0; list < 5; list++) {
      time.passMillis(10_000);
      var _ = read(10_000, pod);
      LongStream.range(0, 100).forEach(get -> cache.read(97 * get, 0, pod, true));
    }

    assertThat(cache.borrowedBytes()).isZero();
  }

  @Test
  void writesDoNotDisplaceRecordsThatAreReadRepeatedly() {
    fill();

    LongStream.range(RECORDS, 3 * RECORDS).forEach(main -> cache.written(main, 0, SMALL));

    assertThat(cache.find(3 * RECORDS - 1, 0, true)).isEqualTo(SMALL);
    assertThat(read(RECORDS, SMALL)).isGreaterThan(RECORDS * 85 / 100);
    assertThat(cache.borrowedBytes()).isBetween(25 * MIB, 35 * MIB);
  }

  /** The smaller set fits into the own queue, so its reads never reach the engine again. */
  @ParameterizedTest
  @ValueSource(ints = {RECORDS / 20, RECORDS / 3})
  void wholeWorkingSetIsServedWithoutCopies(int records) {
    for (int second = 0; second < 5; second++) {
      var _ = read(records, SMALL);
      time.passMillis(1000);
    }

    assertThat(LongStream.range(0, records).mapToObj(main -> cache.find(main, 0, true)))
        .allMatch(record -> SMALL.equals(record) && record.array().length > MIB);
  }

  @Test
  void borrowedMemoryFollowsTheRecordsThatAreStillRead() {
    fill();

    for (int minute = 0; minute < 11; minute++) {
      time.passMillis(60_000);
      assertThat(read(RECORDS / 4, SMALL)).as("minute %d", minute).isEqualTo(RECORDS / 4);
    }
    assertThat(cache.borrowedBytes()).isBetween(4 * MIB, 12 * MIB);
    time.passMillis(2 * RecordCache.IDLE_NANOS / 1_000_000 + 5000);

    assertThat(cache.borrowedBytes()).isZero();
    assertThat(time.timers()).isZero();
  }

  @Test
  void memoryIsReturnedWhenTheMachineNeedsIt() {
    fill();

    for (long limit : new long[] {10 * MIB, 0}) {
      spare.limitBytes = limit;
      time.passMillis(1000);
      assertThat(cache.borrowedBytes()).isBetween(limit / 2, limit);
      fill();
      assertThat(cache.borrowedBytes()).isBetween(limit / 2, limit);
    }
  }

  private void fill() {
    for (int i = 0; i < 3; i++) {
      var _ = read(RECORDS, SMALL);
    }
  }

  /** Reads the first records as the store does, and returns the number of hits. */
  private int read(int records, Bytes record) {
    int hits = 0;
    for (int main = 0; main < records; main++) {
      if (cache.find(main, 0, true) != null) {
        hits++;
      } else {
        cache.read(main, 0, record, true);
        time.run();
      }
    }
    return hits;
  }
}
