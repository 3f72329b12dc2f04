// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.records.CacheQueue.Demand;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CacheQueueTest {
  private static final int SEGMENT = 4096;

  private final VirtualTime time = new VirtualTime();
  @AutoClose private final CacheQueue queue = new CacheQueue(SEGMENT, time);
  private final TestSpareMemory heap = new TestSpareMemory(5);

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void findsNothingOrExactlyWhatWasInserted(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long limit = 0;
    int hits = 0;
    for (int i = 0; i < 100_000; i++) {
      if (i % 2000 == 0) {
        limit = random.nextInt(40 * SEGMENT);
        time.passMillis(1);
        trim(limit, time.nanos() - random.nextInt(3_000_000));
      }
      if (i % 20 == 0 && !queue.relocate(heap)) {
        queue.cool();
      }
      queue.replaced(random.nextInt(1000), random.nextInt(3));
      long main = random.nextInt(1 + random.nextInt(1000));
      int sub = random.nextInt(3);
      @Nullable Bytes[] found = new Bytes[1];
      queue.findAll(new long[] {main}, new int[] {sub}, 1, found);
      assertThat(queue.find(main, sub, false)).isEqualTo(found[0]);
      if (found[0] == null) {
        Demand demand = List.of(Demand.values()).get(random.nextInt(Demand.values().length));
        queue.insert(main, sub, record(main, sub), limit, random.nextBoolean(), demand);
      } else {
        assertThat(found[0]).isEqualTo(record(main, sub));
        hits++;
      }
      assertThat(queue.bytes()).isLessThanOrEqualTo(limit);
    }
    assertThat(hits).isGreaterThan(5000);
  }

  @Test
  void idleSweepKeepsExactlyTheRecordsThatWereReadAndNotReplacedSince() {
    Bytes record = Bytes.of(new byte[100]);
    LongStream.range(0, 1000)
        .forEach(main -> queue.insert(main, 0, record, Long.MAX_VALUE, false, Demand.NONE));
    long bytes = queue.bytes();
    for (long main = 0; main < 1000; main++) {
      assertThat(queue.find(main, 0, main % 5 == 0)).isNotNull();
      if (main % 10 == 0) {
        queue.replaced(main, 0);
      }
    }
    time.passMillis(1);

    trim(Long.MAX_VALUE, time.nanos());

    assertThat(queue.bytes()).isLessThan(bytes / 4);
    assertThat(LongStream.range(0, 1000).filter(main -> queue.find(main, 0, false) != null))
        .hasSize(100)
        .allMatch(main -> main % 10 == 5);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyCurrentRecordSurvivesAnyNumberOfReplacements(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long[] current = LongStream.range(0, 2000).toArray();

    for (long main = 0; main < 50_000; main++) {
      queue.insert(main, 0, record(main, 0), Long.MAX_VALUE, false, Demand.NONE);
      if (main >= current.length) {
        int key = random.nextInt(1 + random.nextInt(current.length));
        queue.replaced(current[key], 0);
        current[key] = main;
      }
    }

    assertThat(LongStream.of(current))
        .allMatch(main -> record(main, 0).equals(queue.find(main, 0, false)));
    long needed = LongStream.of(current).map(main -> CacheSegment.sizeOf(record(main, 0))).sum();
    assertThat(queue.bytes())
        .as("with the waste, the tables and the gaps at the ends of segments")
        .isLessThan((needed + 160L * current.length) * 4 / 3);
  }

  @Test
  void recordsAreFoundAfterTheirTablesSplitAndMerge() {
    int count = 100_000;
    LongStream.range(0, count)
        .forEach(main ->
            queue.insert(main, 0, Bytes.of(new byte[16]), Long.MAX_VALUE, false, Demand.NONE));
    assertThat(LongStream.range(0, count))
        .allMatch(main -> queue.find(main, 0, main % 10 == 0) != null);
    time.passMillis(1);

    trim(Long.MAX_VALUE, time.nanos());

    assertThat(LongStream.range(0, count).filter(main -> queue.find(main, 0, false) != null))
        .hasSize(count / 10)
        .allMatch(main -> main % 10 == 0);
  }

  @Test
  void insertionDoesNotSweepTheExcessOverALoweredLimit() {
    Bytes record = Bytes.of(new byte[1000]);
    LongStream.range(0, 400)
        .forEach(main -> queue.insert(main, 0, record, Long.MAX_VALUE, false, Demand.NONE));
    long bytes = queue.bytes();

    queue.insert(400, 0, record, 4 * SEGMENT, true, Demand.NONE);

    assertThat(queue.bytes()).isBetween(bytes - 2 * SEGMENT, bytes);
  }

  @Test
  void fullQueueEvictsOnlyIfAllowed() {
    Bytes record = Bytes.of(new byte[1000]);
    LongStream.range(0, 100)
        .forEach(main -> queue.insert(main, 0, record, 4 * SEGMENT, false, Demand.NONE));
    assertThat(queue.find(1, 0, true)).isNotNull();
    assertThat(queue.find(99, 0, true)).isNull();

    queue.insert(99, 0, record, 4 * SEGMENT, true, Demand.NONE);

    assertThat(LongStream.of(1, 2, 99).filter(main -> queue.find(main, 0, false) != null))
        .containsExactly(1L, 99L);
  }

  @Test
  void retainedRecordsStayIntact() {
    List<Bytes> retained = new ArrayList<>();
    for (int main = 0; main < 2000; main++) {
      queue.insert(main, 0, record(main, 0), Long.MAX_VALUE, true, Demand.NONE);
      queue.replaced(main - 10, 0);
      for (int read = 0; read < 5; read++) {
        var _ = queue.find(main, 0, false);
        var _ = queue.relocate(heap);
      }
      retained.add(Objects.requireNonNull(queue.find(main, 0, false)));
    }

    assertThat(retained)
        .isEqualTo(LongStream.range(0, 2000).mapToObj(main -> record(main, 0)).toList());
    assertThat(retained).anyMatch(record -> record.array().length == SEGMENT);
  }

  @Test
  void concurrentReaderSeesOnlyWholeRecords() throws Exception {
    AtomicLong newest = new AtomicLong();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> reader =
          thread.submit(() -> {
            SplittableRandom random = new SplittableRandom(1);
            for (int hits = 0; hits < 300_000; ) {
              long main = newest.get() - random.nextInt(80);
              Bytes found = queue.find(main, 0, main % 3 == 0);
              if (found != null) {
                assertThat(found).isEqualTo(record(main, 0));
                hits++;
              }
            }
          });
      while (!reader.isDone()) {
        long main = newest.incrementAndGet();
        queue.insert(main, 0, record(main, 0), 3 * SEGMENT, true, Demand.NONE);
        if (main % 100 == 0) {
          var _ = queue.relocate(heap);
        }
        if (main % 5000 == 0) {
          trim(0, time.nanos());
        }
      }
      reader.get();
    }
  }

  private void trim(long limitBytes, long nanos) {
    while (queue.trim(limitBytes, nanos, false)) {
      time.run();
    }
  }

  private static Bytes record(long main, int sub) {
    SplittableRandom random = new SplittableRandom(main * 31 + sub);
    int lengthMax = main % 50 == 49 ? 2 * SEGMENT : 1 << random.nextInt(11);
    byte[] record = new byte[random.nextInt(lengthMax)];
    random.nextBytes(record);
    return Bytes.of(record);
  }
}
