// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests RocksDB-specific behaviour that the conformance suite does not cover. */
final class RocksDbEngineTest {
  /** An upper bound on the number of merges that can complete while one file is being opened. */
  private static final int MERGES_MAX = 10;

  private static final Table TABLE = new Table("records", KeyOrder.ASCENDING);
  private static final int RECORDS = 2000;
  private static final long SMALLEST_MEMORY_BYTES = 1 << 20;
  private static final int MORE_THAN_A_BUFFER = 300_000;
  private static final int LARGE_VALUES = 1200;
  private static final int LARGE_VALUE_BYTES = 64 << 10;
  private static final long DEADLINE_NANOS = 60_000_000_000L;

  @TempDir Path temporary;

  @Test
  void interruptedCreationIsRepeated() throws IOException {
    Path directory = stored();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (!file.getFileName().toString().startsWith("MANIFEST")) {
          Files.delete(file);
        }
      }
    }

    try (StorageEngine engine = open(directory)) {
      assertThat(engine.size().inUseBytes()).isLessThan(1 << 20);
    }
  }

  @Test
  void fullDiskIsDistinguishedFromOtherFailures() {
    Path directory = Path.of("somewhere");

    assertThat(RocksDbFailures.of("write", directory, failure("IOError", "NoSpace", "a")))
        .isInstanceOf(StorageException.Full.class)
        .hasMessageContainingAll("somewhere", "as it says", "free space");
    // The message of a failed open.
    assertThat(
            RocksDbFailures.of(
                "open",
                directory,
                new RocksDBException(
                    "DB::Open() failed --- IO error: No space left on device: While appending",
                    new Status(Status.Code.IOError, Status.SubCode.None, "a"))))
        .isInstanceOf(StorageException.Full.class);
    assertThat(RocksDbFailures.of("write", directory, failure("IOError", "None", "a")))
        .isInstanceOf(StorageException.Failed.class);
    assertThat(RocksDbFailures.of("write", directory, failure("Corruption", "None", "a")))
        .isInstanceOf(StorageException.Damaged.class)
        .hasMessageContaining("restore a backup");
    assertThat(RocksDbFailures.of("write", directory, new RocksDBException("no status")))
        .isInstanceOf(StorageException.Failed.class);
  }

  @Test
  void unreadableLockFileIsNotReportedAsInUse() throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("locks"));
    Files.createDirectory(directory.resolve("LOCK"));

    assertThatThrownBy(() -> open(directory))
        .isInstanceOf(StorageException.Failed.class)
        .hasMessageContaining("LOCK");
  }

  /**
   * The commit after a full buffer starts an automatic flush. The barrier must flush that commit
   * too, and must not mistake the automatic flush for its own. The test repeats because RocksDB
   * confuses the two flushes only for some memory addresses of its tables.
   */
  @RepeatedTest(8)
  void barrierCompletesAfterAutomaticFlushInProgress() throws Exception {
    Table often = new Table("often", KeyOrder.ANY);
    Table seldom = new Table("seldom", KeyOrder.ANY);
    byte[] large = new byte[MORE_THAN_A_BUFFER];
    new SplittableRandom(1).nextBytes(large);
    try (StorageEngine engine = openSmall(List.of(often, seldom))) {
      for (int i = 0; i < 8; i++) {
        engine.commit(List.of(new Mutation.Put(often, key(i), Bytes.EMPTY)));
        engine.barrier();
        engine.commit(List.of(new Mutation.Put(seldom, key(i), Bytes.of(large))));
        engine.commit(List.of(new Mutation.Put(often, key(i), key(i))));

        engine.barrier();

        assertThat(inFiles(often, key(i))).isEqualTo(key(i).toByteArray());
        assertThat(inFiles(seldom, key(i))).isEqualTo(large);
      }
    }
  }

  private StorageEngine openSmall(List<Table> tables) {
    return new RocksDbBackend()
        .open(new StorageOptions(temporary, tables, SMALLEST_MEMORY_BYTES, temporary));
  }

  /**
   * Reads a key from the files of an open engine, which shows what would survive a crash. A
   * concurrent merge may remove a file after this method has read the manifest. The next manifest
   * then names the replacement file.
   */
  private byte @Nullable [] inFiles(Table table, Bytes key) throws RocksDBException {
    for (int merges = 0; ; merges++) {
      try {
        return readFiles(table, key);
      } catch (RocksDBException e) {
        if (merges == MERGES_MAX
            || !String.valueOf(e.getMessage()).contains("No such file or directory")) {
          throw e;
        }
      }
    }
  }

  private byte @Nullable [] readFiles(Table table, Bytes key) throws RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions elsewhere = new DBOptions().setDbLogDir(temporary + "/reader");
        ColumnFamilyOptions options = new ColumnFamilyOptions();
        RocksDB files =
            RocksDB.openReadOnly(
                elsewhere,
                temporary.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options),
                    new ColumnFamilyDescriptor(table.name().getBytes(UTF_8), options)),
                handles)) {
      return files.get(handles.getLast(), key.toByteArray());
    }
  }

  @Test
  void openViewKeepsClosedEngineAlive() throws IOException {
    Path directory = stored();
    StorageEngine engine = open(directory);
    StorageView view = engine.view();
    Cursor cursor = view.scan(TABLE, Bytes.EMPTY, Bytes.EMPTY);

    engine.close();

    assertThat(cursor.next()).isTrue();
    view.close();
    assertThatThrownBy(cursor::next).isInstanceOf(StorageException.Refused.class);
    cursor.close();
    open(directory).close(); // the last one has freed the directory
  }

  /**
   * A cancelled merge returns immediately and leaves the old files. The test makes several
   * attempts, because a merge may finish before close can cancel it.
   */
  @Test
  void closeCancelsARunningMerge() throws Exception {
    try (StorageEngine engine = openForLargeValues()) {
      for (int i = 0; i < LARGE_VALUES / 2; i++) {
        engine.commit(List.of(new Mutation.Put(TABLE, key(i), largeValue(i))));
      }
      engine.barrier();
      engine.reclaim();
    }

    boolean cancelled = false;
    for (int attempt = 0; attempt < MERGES_MAX && !cancelled; attempt++) {
      StorageEngine engine = openForLargeValues();
      // These deletions span all files, so the merge rewrites everything.
      engine.commit(
          List.of(
              new Mutation.Delete(TABLE, key(0)), new Mutation.Delete(TABLE, key(LARGE_VALUES))));
      engine.barrier();
      List<Path> before = dataFiles(temporary);
      RocksDB database = database(engine);
      FutureTask<Void> reclaiming = new FutureTask<>(engine::reclaim, null);
      Thread.ofPlatform().start(reclaiming);
      while (database.getLongProperty("rocksdb.num-running-compactions") == 0
          && !reclaiming.isDone()) {
        Thread.onSpinWait();
      }
      engine.close();
      Throwable end = catchThrowable(reclaiming::get);
      assertThat(end == null || end.getCause() instanceof StorageException.Refused).isTrue();
      cancelled = dataFiles(temporary).containsAll(before);
    }

    assertThat(cancelled).isTrue();
  }

  /** Otherwise closing a view would make RocksDB start a one-time rewrite of the whole store. */
  @Test
  void filesThatWereMovedToTheLastLevelAreLeftAlone() throws Exception {
    Path directory = stored();
    try (RocksDbEngine engine = RocksDbEngine.open(options(directory))) {
      RocksDB database = database(engine);
      database.compactRange(engine.family(TABLE)); // moves, as there is nothing to merge
      engine.commit(List.of(new Mutation.Put(TABLE, key(RECORDS), value(RECORDS))));
      awaitCompactions(database, engine.family(TABLE));
      List<Path> before = dataFiles(directory);

      engine.view().close();

      awaitCompactions(database, engine.family(TABLE));
      assertThat(dataFiles(directory)).isEqualTo(before);
    }
  }

  /**
   * Waits until no compaction is pending or running. A compaction still counts as running while it
   * removes old files, even after {@code compactRange} has returned.
   */
  private static void awaitCompactions(RocksDB database, ColumnFamilyHandle family)
      throws RocksDBException {
    long deadline = System.nanoTime() + DEADLINE_NANOS;
    // The order of the checks matters: a compaction counts as running before it stops being
    // pending.
    while (database.getLongProperty(family, "rocksdb.compaction-pending") != 0
        || database.getLongProperty("rocksdb.num-running-compactions") != 0) {
      assertThat(System.nanoTime() - deadline).as("time over the deadline").isNegative();
      Thread.onSpinWait();
    }
  }

  /** RocksDB does this automatically, if enough has been deleted. */
  @Test
  void deletedRecordsLeaveFilesAfterABarrier() throws Exception {
    int kept = 100;
    try (StorageEngine engine = openForLargeValues()) {
      for (int i = 0; i < LARGE_VALUES; i++) {
        engine.commit(List.of(new Mutation.Put(TABLE, key(i), largeValue(i))));
      }
      engine.barrier();
      List<Mutation> deletions = new ArrayList<>();
      for (int i = 0; i < LARGE_VALUES - kept; i++) {
        deletions.add(new Mutation.Delete(TABLE, key(i)));
      }
      Collections.shuffle(deletions, new Random(1));
      engine.commit(deletions);
      long before = engine.size().allocatedBytes();

      engine.barrier();

      assertThat(before).isGreaterThan((long) LARGE_VALUES * LARGE_VALUE_BYTES);
      assertThat(allocatedOnceAtMost(engine, 2L * kept * LARGE_VALUE_BYTES))
          .isLessThan(2L * kept * LARGE_VALUE_BYTES);
    }
  }

  private StorageEngine openForLargeValues() {
    return new RocksDbBackend()
        .open(new StorageOptions(temporary, List.of(TABLE), 64 << 20, temporary));
  }

  private static Bytes largeValue(int number) {
    byte[] value = new byte[LARGE_VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return Bytes.of(value);
  }

  /**
   * Waits until the engine's size is at most {@code bytes} or a timeout expires, and returns the
   * size.
   */
  private static long allocatedOnceAtMost(StorageEngine engine, long bytes) {
    long deadline = System.nanoTime() + DEADLINE_NANOS;
    long allocated = engine.size().allocatedBytes();
    while (allocated > bytes && System.nanoTime() - deadline < 0) {
      Thread.onSpinWait();
      allocated = engine.size().allocatedBytes();
    }
    return allocated;
  }

  /**
   * A merge that filled the disk would stop all writes, so the engine refuses the merge in advance.
   */
  @Test
  void mergeNeedsRoomForItsOutput() {
    long live = 1 << 30;

    assertThatCode(() -> RocksDbEngine.requireRoom(live, 2 * live, temporary))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> RocksDbEngine.requireRoom(live, live, temporary))
        .isInstanceOf(StorageException.Full.class)
        .hasMessageContainingAll("1312 MiB", "1024 MiB");
  }

  @Test
  void cacheHasTheMemoryThatWriteBuffersCannotUse() {
    long small = 96 << 20;
    long large = 2L << 30;

    assertThat(RocksDbSettings.cacheBytes(small)).isEqualTo(8 << 20);
    assertThat(RocksDbSettings.cacheBytes(large)).isEqualTo(3 * (large / 4 - (64 << 20)));
    assertThat(RocksDbSettings.cacheBytes(SMALLEST_MEMORY_BYTES)).isPositive();
  }

  @Test
  void theNativeLibraryIsUnpackedIntoItsDirectory() throws IOException {
    Path natives = Files.createDirectory(temporary.resolve("natives"));

    Path library = RocksDbLibrary.unpacked(natives);

    assertThat(files(natives)).containsExactly(library);
  }

  @Test
  void fewFilesBesideTheDataAreKept() throws IOException {
    Path directory = stored();
    for (int i = 0; i < 8; i++) {
      open(directory).close();
    }

    assertThat(files(directory)).hasSizeLessThan(16);
  }

  private StorageEngine open(Path directory) {
    return new RocksDbBackend().open(options(directory));
  }

  private static RocksDB database(StorageEngine engine) {
    try (StorageView view = engine.view()) {
      return ((RocksDbView) view).database();
    }
  }

  private StorageOptions options(Path directory) {
    return new StorageOptions(directory, List.of(TABLE), 4 << 20, temporary);
  }

  /** A directory with numbered records, in several files. */
  private Path stored() throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("stored"));
    try (StorageEngine engine = open(directory)) {
      for (int i = 0; i < RECORDS; i += 100) {
        List<Mutation> batch = new ArrayList<>();
        for (int j = i; j < i + 100; j++) {
          batch.add(new Mutation.Put(TABLE, key(j), value(j)));
        }
        engine.commit(batch);
        if (i % 1000 == 0) {
          engine.barrier();
        }
      }
      engine.barrier();
    }
    return directory;
  }

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(10_000_000 + number));
  }

  private static Bytes value(int number) {
    byte[] value = new byte[200];
    new SplittableRandom(number).nextBytes(value);
    return Bytes.of(value);
  }

  private static List<Path> dataFiles(Path directory) throws IOException {
    return files(directory).stream().filter(file -> file.toString().endsWith(".sst")).toList();
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static RocksDBException failure(String code, String subCode, String state) {
    return new RocksDBException(
        "as it says",
        new Status(Status.Code.valueOf(code), Status.SubCode.valueOf(subCode), state));
  }

  @Test
  void stoppedReclaimingMergesNothingAndLeavesTheEngineUsable() throws Exception {
    Path directory = stored();
    try (StorageEngine engine = open(directory)) {
      engine.reclaim();
      engine.commit(List.of(new Mutation.Delete(TABLE, key(0))));
      engine.barrier();
      List<Path> before = dataFiles(directory);

      engine.stopReclaiming();
      engine.reclaim();
      engine.commit(List.of(new Mutation.Put(TABLE, key(RECORDS), value(RECORDS))));
      engine.barrier();

      assertThat(dataFiles(directory)).containsAll(before).hasSizeGreaterThan(before.size());
    }
  }
}
