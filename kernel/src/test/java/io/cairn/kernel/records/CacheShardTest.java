// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CacheShardTest {
  private static final long MIB = 1 << 20;
  private static final long IDLE = 100;

  private final VirtualTime time = new VirtualTime();
  private final SegmentSupply supply = new SegmentSupply(time, time.lane("background"), time);
  private final CacheShard shard = new CacheShard(supply, IDLE);

  @AfterEach
  void close() {
    shard.close();
    supply.close();
  }

  /** Returns a record whose content is determined by its revision. */
  private static Bytes record(long main, int sub, int lengthMax) {
    SplittableRandom random = new SplittableRandom(main * 31 + sub);
    byte[] record = new byte[random.nextInt(lengthMax)];
    random.nextBytes(record);
    return Bytes.of(record);
  }

  private void tidy(long limitBytes, long now) {
    while (shard.tidy(limitBytes, now)) {
      time.run();
    }
  }

  private void insert(long main, int sub, Bytes record, boolean mayEvict) {
    shard.insert(main, sub, record, mayEvict);
    time.run();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void findsNothingOrExactlyWhatWasInserted(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int lengthMax : new int[] {30, 1000, 60_000}) {
      int revisions = (int) Math.min(40_000, 4 * MIB / lengthMax);
      long limit = 0;
      long now = 0;
      int hits = 0;
      for (int i = 0; i < 12 * revisions; i++) {
        if (i % (revisions / 2) == 0) {
          limit = random.nextLong(MIB + MIB / 2, 6 * MIB);
          now += random.nextInt(50);
          tidy(limit, now);
        }
        long main = random.nextInt(1 + random.nextInt(revisions));
        int sub = random.nextInt(3);
        Bytes found = shard.find(main, sub);
        if (found == null) {
          insert(main, sub, record(main, sub, lengthMax), random.nextBoolean());
        } else {
          assertThat(found).isEqualTo(record(main, sub, lengthMax));
          hits++;
          if (random.nextInt(4) == 0) {
            shard.replaced(main, sub);
          }
        }
        assertThat(shard.bytes()).isLessThanOrEqualTo(limit);
      }
      assertThat(hits).as("hits").isGreaterThan(revisions / 2);
      tidy(0, now);
      assertThat(shard.bytes()).isZero();
    }
  }

  @Test
  void sweepKeepsExactlyTheRecordsThatWereRead() {
    int records = 60_000;
    tidy(100 * MIB, 0);
    insert(0, 0, record(0, 0, 200), false); // Asks for the first segments.
    LongStream.range(0, records).forEach(main -> insert(main, 0, record(main, 0, 200), false));
    long bytes = shard.bytes();
    for (long main = 0; main < records; main += 5) {
      assertThat(shard.find(main, 0)).isNotNull();
    }

    tidy(100 * MIB, IDLE);

    assertThat(shard.bytes()).isLessThanOrEqualTo(bytes / 2);
    for (long main = 0; main < records; main++) {
      assertThat(shard.find(main, 0)).isEqualTo(main % 5 == 0 ? record(main, 0, 200) : null);
    }
  }

  @Test
  void replacedRecordsAreEvictedEarlyEvenIfTheyWereRead() {
    Bytes record = Bytes.of(new byte[1008]);
    int records = 8 * 1024;
    tidy(100 * MIB, 0);
    insert(0, 0, record, false); // Asks for the first segments.
    LongStream.range(0, records).forEach(main -> insert(main, 0, record, false));
    for (long main = 1; main < records; main += 2) {
      shard.replaced(main, 0);
      assertThat(shard.find(main, 0)).as("a watcher's previous value").isEqualTo(record);
    }

    tidy(100 * MIB, 1);

    assertThat(shard.bytes()).isLessThan(5 * MIB);
    for (long main = 0; main < records; main++) {
      assertThat(shard.find(main, 0)).isEqualTo(main % 2 == 0 ? record : null);
    }
  }

  /** Each move resets the age of a record, so it would never grow old. */
  @Test
  void unreadRecordSurvivesOnlyOneEarlySweep() {
    Bytes record = Bytes.of(new byte[1000]);
    tidy(100 * MIB, 0);
    insert(0, 0, record, false); // Asks for the first segments.
    insert(0, 0, record, false);

    for (int sub = 1; sub <= 2; sub++) {
      assertThat(shard.bytes()).isPositive();
      for (long main = 0; main < 500; main++) {
        insert(main, sub, record, false);
        shard.replaced(main, sub);
      }
      tidy(100 * MIB, 1);
    }

    assertThat(shard.bytes()).isZero();
  }

  @Test
  void fullShardEvictsOnlyIfAllowed() {
    Bytes record = Bytes.of(new byte[1000]);
    tidy(3 * MIB, 0);
    LongStream.range(0, 5000).forEach(main -> insert(main, 0, record, false));
    assertThat(shard.find(1, 0)).isNotNull();
    assertThat(shard.find(4999, 0)).isNull();

    insert(4999, 0, record, true);

    assertThat(shard.find(4999, 0)).isNotNull();
    assertThat(shard.find(1, 0)).as("was read").isNotNull();
    assertThat(shard.find(2, 0)).as("was not read").isNull();
  }

  @Test
  void readersBesideAWriterSeeOnlyWholeRecords() throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    AtomicInteger hits = new AtomicInteger();
    Callable<Void> reader =
        () -> {
          SplittableRandom random = new SplittableRandom();
          while (!stop.get()) {
            long main = random.nextInt(8000);
            Bytes found = shard.find(main, 1);
            if (found != null) {
              assertThat(found).isEqualTo(record(main, 1, 2000));
              hits.incrementAndGet();
            }
          }
          return null;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<Void> one = threads.submit(reader);
      Future<Void> two = threads.submit(reader);
      try {
        for (int round = 0; (round < 6 || hits.get() < 1000) && !one.isDone(); round++) {
          tidy((2 + round % 3) * MIB, round * IDLE);
          LongStream.range(0, 8000).forEach(main -> insert(main, 1, record(main, 1, 2000), true));
        }
      } finally {
        stop.set(true);
      }
      one.get();
      two.get();
    }
  }
}
