// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CacheQueueTest {
  private static final int SEGMENT = 4096;

  private final VirtualTime time = new VirtualTime();
  private final CacheQueue queue = new CacheQueue(SEGMENT, new TestSpareMemory(5), time);

  @AfterEach
  void close() {
    queue.close();
  }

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
      long main = random.nextInt(1 + random.nextInt(1000));
      int sub = random.nextInt(3);
      @Nullable Bytes[] found = new Bytes[1];
      queue.findAll(new long[] {main}, new int[] {sub}, 1, found);
      assertThat(queue.find(main, sub, false)).isEqualTo(found[0]);
      if (found[0] == null) {
        queue.insert(
            main, sub, record(main, sub), limit, random.nextBoolean(), random.nextBoolean());
      } else {
        assertThat(found[0]).isEqualTo(record(main, sub));
        hits++;
      }
      assertThat(queue.bytes()).isLessThanOrEqualTo(limit);
    }
    assertThat(hits).isGreaterThan(5000);
  }

  @Test
  void sweepKeepsExactlyTheCurrentRecordsThatWereRead() {
    Bytes record = Bytes.of(new byte[100]);
    LongStream.range(0, 1000)
        .forEach(main -> queue.insert(main, 0, record, Long.MAX_VALUE, false, false));
    long bytes = queue.bytes();
    for (long main = 0; main < 1000; main++) {
      if (main % 10 == 0) {
        queue.replaced(main, 0);
      }
      assertThat(queue.find(main, 0, main % 5 == 0)).isNotNull();
    }
    time.passMillis(1);

    trim(Long.MAX_VALUE, time.nanos());

    assertThat(queue.bytes()).isLessThan(bytes / 4);
    assertThat(LongStream.range(0, 1000).filter(main -> queue.find(main, 0, false) != null))
        .hasSize(100)
        .allMatch(main -> main % 10 == 5);
  }

  @Test
  void recordsAreFoundAfterTheirTablesSplitAndMerge() {
    int count = 100_000;
    LongStream.range(0, count)
        .forEach(
            main -> queue.insert(main, 0, Bytes.of(new byte[16]), Long.MAX_VALUE, false, false));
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
        .forEach(main -> queue.insert(main, 0, record, Long.MAX_VALUE, false, false));
    long bytes = queue.bytes();

    queue.insert(400, 0, record, 4 * SEGMENT, true, false);

    assertThat(queue.bytes()).isBetween(bytes - 2 * SEGMENT, bytes);
  }

  @Test
  void fullQueueEvictsOnlyIfAllowed() {
    Bytes record = Bytes.of(new byte[1000]);
    LongStream.range(0, 100)
        .forEach(main -> queue.insert(main, 0, record, 4 * SEGMENT, false, false));
    assertThat(queue.find(1, 0, true)).isNotNull();
    assertThat(queue.find(99, 0, true)).isNull();

    queue.insert(99, 0, record, 4 * SEGMENT, true, false);

    assertThat(LongStream.of(1, 2, 99).filter(main -> queue.find(main, 0, false) != null))
        .containsExactly(1L, 99L);
  }

  @Test
  void retainedRecordsStayIntact() {
    List<Bytes> retained = new ArrayList<>();
    for (int main = 0; main < 2000; main++) {
      queue.insert(main, 0, record(main, 0), 4 * SEGMENT, true, false);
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
        queue.insert(main, 0, record(main, 0), 3 * SEGMENT, true, false);
        if (main % 5000 == 0) {
          trim(0, time.nanos());
        }
      }
      reader.get();
    }
  }

  private void trim(long limitBytes, long nanos) {
    while (queue.trim(limitBytes, nanos)) {
      time.run();
    }
  }

  private static Bytes record(long main, int sub) {
    SplittableRandom random = new SplittableRandom(main * 31 + sub);
    byte[] record = new byte[random.nextInt(1 << random.nextInt(11))];
    random.nextBytes(record);
    return Bytes.of(record);
  }
}
