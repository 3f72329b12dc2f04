// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordCacheTest {
  private static final long MIB = 1 << 20;
  private static final Bytes SMALL = Bytes.of(new byte[300]);
  private static final int RECORDS = 100_000;

  private final VirtualTime time = new VirtualTime();
  private final TestSpareMemory spare = new TestSpareMemory(1);

  @AutoClose
  private final RecordCache cache =
      new RecordCache(4 * MIB, spare, time, time.lane("background"), time);

  private final RecentLog log = new RecentLog(RECORDS, MIB);

  /** The revision of each key that {@link #put} has written. */
  private final Map<Integer, Long> current = new TreeMap<>();

  @BeforeEach
  void beginWithScarceMemory() {
    spare.limitBytes = RecordCache.AMPLE_FACTOR * 4 * MIB - 1;
  }

  @ParameterizedTest
  @ValueSource(ints = {3000, 400_000, 3_000_000})
  void currentValuesStayWithoutFurtherReadersAndHistoryDoesNot(int length) {
    spare.limitBytes = 1 << 30;
    int keys = 48_000_000 / length;
    SplittableRandom random = new SplittableRandom(1);

    for (int i = 0; i < 4 * keys; i++) {
      int key = i < keys ? i : random.nextInt(keys);
      put(key, length);
      if (length > MIB / 4) {
        cache.read(
            log.published().lastRevision(), 0, Bytes.of(new byte[length]), false, () -> true);
      }
    }
    time.passMillis(3 * RecordCache.IDLE_NANOS / 1_000_000);

    assertThat(current.values()).allMatch(this::isInMemory);
    assertThat(cache.borrowedBytes()).isLessThan(64_000_000);
    assertThat(cache.ownBytes()).isZero();
  }

  @Test
  void largeValuesThatNobodyReadsTakeNoMemory() {
    spare.limitBytes = 1 << 30;

    IntStream.range(0, 100).forEach(key -> put(key, 400_000));

    assertThat(cache.borrowedBytes() + cache.ownBytes()).isZero();
  }

  @Test
  void previousValueIsInMemoryAfterEachWrite() {
    spare.limitBytes = 1 << 30;
    SplittableRandom random = new SplittableRandom(1);
    IntStream.range(0, 1000).forEach(key -> put(key, 10_000));
    ArrayDeque<Long> previous = new ArrayDeque<>();

    for (int i = 0; i < 10_000; i++) {
      int key = random.nextInt(1000);
      previous.add(Objects.requireNonNull(current.get(key)));
      put(key, 10_000);

      if (previous.size() > 20) {
        assertThat(isInMemory(previous.remove())).isTrue();
      }
    }
  }

  @Test
  void smallStoreTakesNoMoreThanAFewSegments() {
    spare.limitBytes = 1 << 30;

    IntStream.range(0, 100_000).forEach(i -> put(i % 100, 1000));

    assertThat(cache.borrowedBytes() + cache.ownBytes()).isLessThan(9 * MIB);
  }

  @Test
  void valuesThatDoNotFitDisplaceOthersOnlyIfTheirReadsRepeat() {
    spare.limitBytes = 100 * MIB;
    IntStream.range(0, 2000).forEach(key -> put(key, 100_000));
    assertThat(IntStream.range(100, 900).mapToObj(current::get)).allMatch(this::isInMemory);

    fill();
    fill();

    assertThat(read(RECORDS, SMALL)).isGreaterThan(RECORDS * 85 / 100);
    assertThat(cache.borrowedBytes()).isLessThanOrEqualTo(100 * MIB);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memoryIsReturnedAfterDeletionsAndAfterASnapshot(boolean isSnapshot) {
    spare.limitBytes = 1 << 30;
    IntStream.range(0, 40_000).forEach(key -> put(key, 1000));

    if (isSnapshot) {
      cache.replacedAll(log.publish().firstRevision());
    } else {
      current.values().forEach(main -> cache.replaced(main, 0));
    }
    time.passMillis(3000);

    assertThat(cache.borrowedBytes()).isLessThan(12 * MIB);
  }

  @Test
  void deletionsAfterAStartDoNotWaitForTheRecentLog() {
    spare.limitBytes = 1 << 30;
    cache.replacedAll(RECORDS);
    LongStream.range(0, RECORDS).forEach(main -> cache.read(main, 0, SMALL, false, () -> true));
    assertThat(cache.borrowedBytes()).isGreaterThan(24 * MIB);

    LongStream.range(0, RECORDS).forEach(main -> cache.replaced(main, 0));
    time.passMillis(3000);

    assertThat(cache.borrowedBytes()).isLessThan(12 * MIB);
  }

  @Test
  void previousValuesStayOnlyWhileTheirReadsRepeat() {
    spare.limitBytes = 1 << 30;
    Runnable replay =
        () ->
            LongStream.range(0, RECORDS)
                .filter(main -> cache.find(main, 0, true) == null)
                .forEach(main -> cache.readReplaced(main, 0, SMALL));

    replay.run();
    assertThat(cache.borrowedBytes()).isZero();
    replay.run();
    replay.run();
    assertThat(LongStream.range(0, RECORDS).filter(this::isInMemory).count())
        .isGreaterThan(RECORDS * 85 / 100);
    time.passMillis(2 * RecordCache.IDLE_NANOS / 1_000_000 + 5000);

    assertThat(cache.borrowedBytes()).isZero();
  }

  @Test
  void writesAndPeriodicListsBorrowNoScarceMemory() {
    IntStream.range(0, 5000).forEach(key -> put(key, 8000));
    var _ = read(RECORDS, SMALL);
    for (int list = 0; list < 5; list++) {
      time.passMillis(10_000);
      var _ = read(5000, Bytes.of(new byte[8000]));
    }

    assertThat(cache.borrowedBytes()).isZero();
    assertThat(cache.ownBytes()).isLessThanOrEqualTo(4 * MIB);
    time.passMillis(1000);
    assertThat(time.timers()).isZero();
  }

  @Test
  void occasionalRepeatsDoNotAdmitAList() {
    Bytes pod = Bytes.of(new byte[8000]);
    for (int list = 0; list < 5; list++) {
      time.passMillis(10_000);
      var _ = read(10_000, pod);
      LongStream.range(0, 100).forEach(get -> cache.read(97 * get, 0, pod, true, () -> true));
    }

    assertThat(cache.borrowedBytes()).isZero();
  }

  @Test
  void writesDoNotDisplaceRecordsThatAreReadRepeatedly() {
    fill();

    IntStream.range(0, 2 * RECORDS).forEach(key -> put(key, SMALL.length()));

    assertThat(cache.find(log.published().firstRevision() - 1, 0, true)).isNotNull();
    assertThat(read(RECORDS, SMALL)).isGreaterThan(RECORDS * 85 / 100);
    assertThat(cache.borrowedBytes()).isBetween(25 * MIB, 35 * MIB);
  }

  /** The smaller set fits into the own queue, so its reads never reach the engine again. */
  @ParameterizedTest
  @ValueSource(ints = {RECORDS / 20, RECORDS / 3})
  void busyRecordsAreServedWithoutCopies(int records) {
    for (int second = 0; second < 8; second++) {
      var _ = read(records, SMALL);
      var _ = read(records, SMALL);
      time.passMillis(1000);
    }

    assertThat(LongStream.range(0, records).mapToObj(main -> cache.find(main, 0, true)))
        .allMatch(SMALL::equals)
        .filteredOn(record -> record.array().length >= MIB)
        .hasSizeGreaterThan(records * 9 / 10);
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

  /** Writes a key as the store does, and flushes it at once. */
  private void put(int key, int length) {
    RecentView before = log.published();
    long main = before.lastRevision() + 1;
    Long previous = current.put(key, main);
    if (previous != null) {
      cache.replaced(previous, 0);
    }
    var _ = log.appendPut(Bytes.utf8("k" + key), main, main, 0, 1, Bytes.of(new byte[length]), 0);
    cache.dropped(before, log.publish());
    log.flushed(log.end());
  }

  private boolean isInMemory(long main) {
    return log.published().find(main, 0) != null || cache.find(main, 0, false) != null;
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
        cache.read(main, 0, record, true, () -> true);
        time.run();
      }
    }
    return hits;
  }
}
