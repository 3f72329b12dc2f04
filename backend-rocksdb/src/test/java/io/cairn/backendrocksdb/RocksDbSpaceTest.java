// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Space returns without {@code reclaim}, in bounded steps. With this memory, a step has 4 MiB. */
@Tag("soak")
final class RocksDbSpaceTest {
  private static final Table TABLE = new Table("records", Table.KeyOrder.ASCENDING);
  private static final int RECORDS = 20_000;
  private static final long SMALL_BYTES_MAX = 3 << 20;
  private static final long DEADLINE_NANOS = TimeUnit.MINUTES.toNanos(2);

  @TempDir Path directory;
  @TempDir Path natives;

  @Test
  void fewLargeRecordsAmongManySmallOnesLeaveTheFiles() {
    try (StorageEngine engine = open()) {
      fillUnevenly(engine);

      delete(engine, RocksDbSpaceTest::isLarge);

      awaitFilesBelow(SMALL_BYTES_MAX);
      assertThat(engine.size().inUseBytes()).isBetween(50L * RECORDS, SMALL_BYTES_MAX);
    }
  }

  @Test
  void garbageThatAViewHasRetainedLeavesWhenTheViewIsClosed() {
    try (StorageEngine engine = open()) {
      fillUnevenly(engine);

      try (StorageView _ = engine.view()) {
        delete(engine, RocksDbSpaceTest::isLarge);
        engine.reclaim(); // The deletions reach the last level, where no merge would follow.
        assertThat(fileBytes()).isGreaterThan(5 * SMALL_BYTES_MAX);
      }

      awaitFilesBelow(SMALL_BYTES_MAX);
    }
  }

  @Test
  void garbageOfAnEarlierRunLeavesAfterTheFirstBarrier() {
    try (StorageEngine engine = open()) {
      fillUnevenly(engine);
      engine.stopReclaiming();
      delete(engine, RocksDbSpaceTest::isLarge);
    }

    try (StorageEngine engine = open()) {
      engine.barrier();

      awaitFilesBelow(SMALL_BYTES_MAX);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longScanLetsGoOfMergedFiles(boolean reverse) {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 1000);
      long before = fileBytes();
      try (StorageView view = engine.view();
          Cursor cursor =
              reverse
                  ? view.scanReverse(TABLE, Bytes.EMPTY, Bytes.EMPTY)
                  : view.scan(TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
        delete(engine, number -> number % 50 == 0);
        engine.reclaim();
        assertThat(fileBytes()).isGreaterThan(before * 3 / 2);

        for (int i = 0; i < RECORDS; i++) {
          assertThat(cursor.next()).isTrue();
          assertThat(cursor.key()).isEqualTo(key(reverse ? RECORDS - 1 - i : i));
          assertThat(cursor.value().length()).isEqualTo(1000);
        }

        awaitFilesBelow(before * 5 / 4);
      }
    }
  }

  @Test
  void scatteredDeletionsAreMergedInSteps() {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 4000);
      long before = fileBytes();

      delete(engine, number -> number % 5 < 2);

      assertThat(awaitFilesBelow(before * 3 / 4)).as("peak").isLessThan(before * 5 / 4);
    }
  }

  /** A lookup that overlaps the end of a merge leaves such a file. No test can time that. */
  @Test
  void mergedFileThatRocksDbHasLeftIsDeleted() throws IOException {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 100);
      engine.reclaim();
      Path merged = files().getFirst().toPath();
      byte[] content = Files.readAllBytes(merged);
      delete(engine, _ -> true);
      engine.reclaim();
      awaitFilesBelow(1);
      Files.write(merged, content);

      engine.reclaim();

      awaitFilesBelow(1);
    }
  }

  @Test
  void oneReclaimRemovesTheGarbageThatAViewHasRetained() {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 1000);
      engine.reclaim();
      long full = fileBytes();
      try (StorageView _ = engine.view()) {
        delete(engine, number -> number >= 15_000 && number < 16_000);
        engine.reclaim();
      }
      delete(engine, number -> number < 8000 && number % 500 == 0);

      engine.reclaim();

      awaitFilesBelow(full * 96 / 100);
    }
  }

  @Test
  void reclaimRewritesOnlyTheFilesWithGarbage() {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 1000);
      engine.reclaim();
      List<File> before = files();
      delete(engine, number -> number >= 10_000 && number < 10_100);

      engine.reclaim();

      List<File> written = files().stream().filter(file -> !before.contains(file)).toList();
      assertThat(written.stream().mapToLong(File::length).sum()).isBetween(1L, fileBytes() / 4);
    }
  }

  @Test
  void reclaimOfALargeStoreWaitsForAnOldView() throws Exception {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 4000);
      long full = fileBytes();
      FutureTask<Void> reclaim = new FutureTask<>(engine::reclaim, null);

      try (StorageView _ = engine.view()) {
        delete(engine, number -> number < RECORDS / 20);
        Thread reclaimer = Thread.ofPlatform().start(reclaim);
        while (reclaimer.getState() != Thread.State.TIMED_WAITING) {
          assertThat(reclaim).isNotDone();
        }
      }
      reclaim.get();

      awaitFilesBelow(full * 96 / 100);
    }
  }

  @Test
  void newFilesCountAsInUseAlthoughTheyOverlapOldOnes() {
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 1000);
      engine.reclaim();
      long before = engine.size().inUseBytes();
      byte[] value = new byte[200_000];
      new SplittableRandom(2).nextBytes(value);

      engine.commit(
          List.of(
              new Mutation.Delete(TABLE, key(0)),
              new Mutation.Put(TABLE, key(RECORDS), Bytes.of(value))));
      engine.barrier();

      assertThat(engine.size().inUseBytes()).isGreaterThan(before + value.length / 2);
    }
  }

  @Test
  void toleratedGarbageStopsCountingAlsoAfterARestart() {
    long full;
    try (StorageEngine engine = open()) {
      fill(engine, _ -> 1000);
      engine.reclaim();
      full = engine.size().inUseBytes();

      delete(engine, number -> number >= 3000 && number < 3000 + RECORDS * 7 / 100);

      assertThat(awaitInUseBelow(engine, full * 94 / 100)).isGreaterThan(full * 92 / 100);
    }
    try (StorageEngine engine = open()) {
      assertThat(awaitInUseBelow(engine, full * 94 / 100)).isGreaterThan(full * 92 / 100);
      assertThat(fileBytes()).as("nothing is merged").isGreaterThan(full * 99 / 100);

      engine.reclaim();

      assertThat(engine.size().inUseBytes()).isBetween(full * 92 / 100, full * 94 / 100);
    }
  }

  @Test
  void samplesAreRecordsInProportionToTheirSize() throws RocksDBException {
    try (RocksDbEngine engine = (RocksDbEngine) open()) {
      fill(engine, number -> isLarge(number) ? 100_000 : 500);
      engine.reclaim();
      try (RocksDbView view = (RocksDbView) engine.view()) {
        BlockSampler sampler = new BlockSampler(view.database(), engine.family(TABLE));
        SplittableRandom random = new SplittableRandom(1);
        BlockSampler.Search search = sampler.search();
        int large = 0;

        for (int i = 0; i < 400; i++) {
          byte[] key = search.keyAt(random.nextLong(sampler.bytes()));
          assertThat(sampler.isGarbage(key)).isFalse();
          large += isLarge(ByteBuffer.wrap(key).getInt()) ? 1 : 0;
        }

        assertThat(large).isBetween(160, 240);
      }
    }
  }

  private StorageEngine open() {
    return new RocksDbBackend()
        .open(new StorageOptions(directory, List.of(TABLE), 1 << 20, natives));
  }

  private static boolean isLarge(int number) {
    return number % 200 == 0;
  }

  private static void fillUnevenly(StorageEngine engine) {
    fill(engine, number -> isLarge(number) ? 200_000 : 50);
  }

  private static void fill(StorageEngine engine, IntUnaryOperator lengths) {
    SplittableRandom random = new SplittableRandom(1);
    List<Mutation> puts = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      byte[] value = new byte[lengths.applyAsInt(i)];
      random.nextBytes(value);
      puts.add(new Mutation.Put(TABLE, key(i), Bytes.of(value)));
      if (puts.size() == RECORDS / 80) {
        engine.commit(puts);
        puts.clear();
      }
    }
    engine.barrier();
  }

  private static void delete(StorageEngine engine, IntPredicate isDeleted) {
    engine.commit(
        IntStream.range(0, RECORDS)
            .filter(isDeleted)
            .<Mutation>mapToObj(number -> new Mutation.Delete(TABLE, key(number)))
            .toList());
    engine.barrier();
  }

  /** Ends with zeros, as the key of a revision does. */
  private static Bytes key(int number) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putInt(number).array());
  }

  /** Returns the largest size that was seen meanwhile. */
  private long awaitFilesBelow(long bytesMax) {
    long begun = System.nanoTime();
    long peak = 0;
    for (long bytes = fileBytes(); bytes >= bytesMax; bytes = fileBytes()) {
      peak = Math.max(peak, bytes);
      assertThat(System.nanoTime() - begun)
          .as("the wait with %d bytes", bytes)
          .isLessThan(DEADLINE_NANOS);
      Thread.onSpinWait();
    }
    return peak;
  }

  private static long awaitInUseBelow(StorageEngine engine, long bytesMax) {
    long begun = System.nanoTime();
    long bytes;
    while ((bytes = engine.size().inUseBytes()) >= bytesMax) {
      assertThat(System.nanoTime() - begun)
          .as("the wait with %d bytes", bytes)
          .isLessThan(DEADLINE_NANOS);
    }
    return bytes;
  }

  private long fileBytes() {
    return files().stream().mapToLong(File::length).sum();
  }

  private List<File> files() {
    return List.of(directory.toFile().listFiles((_, name) -> name.endsWith(".sst")));
  }
}
