// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.JDBC;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Tests SQLite-specific behaviour that the conformance suite does not cover. */
@Tag("slow")
final class SqliteEngineTest {
  private static final Table TABLE = new Table("records", KeyOrder.ASCENDING);
  private static final int RECORDS = 2000;
  private static final int MEBIBYTES = 320;

  /**
   * A loose bound, but far below the total written. The log restarts only when no view is open,
   * which depends on thread scheduling.
   */
  private static final long LOG_BYTES_EXPECTED_MAX = 192L << 20;

  private static final int SCATTERED = 40_000;

  @TempDir Path temporary;

  @Test
  void aPageOfNoiseIsDamaged() throws IOException {
    Path directory = stored();
    Path data = directory.resolve("data.sqlite");
    byte[] bytes = Files.readAllBytes(data);
    byte[] noise = new byte[SqliteFile.PAGE_BYTES];
    new SplittableRandom(1).nextBytes(noise);
    System.arraycopy(noise, 0, bytes, bytes.length / 2 / noise.length * noise.length, noise.length);
    Files.write(data, bytes);

    assertThatThrownBy(() -> readAll(directory))
        .isInstanceOf(StorageException.Damaged.class)
        .hasMessageContaining("data.sqlite");
  }

  /** The kernel closes the view after a failed read. A second exception would stop the member. */
  @Test
  void cursorAndViewCloseAfterADamagedRead() throws IOException {
    Path directory = stored();
    Path data = directory.resolve("data.sqlite");
    byte[] bytes = Files.readAllBytes(data);
    int page = bytes.length / 2 / SqliteFile.PAGE_BYTES * SqliteFile.PAGE_BYTES;
    Arrays.fill(bytes, page, page + SqliteFile.PAGE_BYTES, (byte) -1);
    Files.write(data, bytes);

    int failures = 0;
    try (StorageEngine engine = open(directory);
        StorageView view = engine.view()) {
      assertThatThrownBy(() -> count(view)).hasNoSuppressedExceptions();
      for (int i = 0; i < RECORDS; i++) {
        Cursor cursor = view.scan(TABLE, key(i), Bytes.EMPTY);
        try {
          assertThat(cursor.next()).isTrue();
        } catch (StorageException.Damaged e) {
          failures++;
        }
        cursor.close();
      }
    }

    assertThat(failures).isPositive();
  }

  @Test
  void aFileOfAnotherProgramIsLeftAlone() throws IOException, SQLException {
    Path directory = stored();
    try (Connection other = connect(directory);
        Statement statement = other.createStatement()) {
      statement.execute("PRAGMA application_id=42");
    }

    assertThatThrownBy(() -> open(directory).close())
        .isInstanceOf(StorageException.Damaged.class)
        .hasMessageContaining("application id");
  }

  @Test
  void interruptedCreationIsRepeated() throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("interrupted"));
    Files.createFile(directory.resolve("LOCK"));
    Files.createFile(directory.resolve("data.sqlite"));

    try (StorageEngine engine = open(directory);
        StorageView view = engine.view()) {
      assertThat(count(view)).isZero();
    }
  }

  @Test
  void theLogStartsAgainBesideCommitsAndShortViews() throws Exception {
    Path directory = Files.createDirectory(temporary.resolve("log"));
    Path log = directory.resolve("data.sqlite-wal");
    AtomicBoolean done = new AtomicBoolean();
    long longest = 0;
    try (StorageEngine engine = open(directory)) {
      Thread reading =
          Thread.ofPlatform()
              .start(() -> {
                while (!done.get()) {
                  // Each view is short, but one is open nearly all the time.
                  try (StorageView view = engine.view()) {
                    for (int i = 0; i < 10; i++) {
                      get(view, key(0));
                    }
                  }
                }
              });
      try {
        for (int i = 0; i < MEBIBYTES; i++) {
          engine.commit(List.of(new Mutation.Put(TABLE, key(i), noise(i, 1 << 20))));
          longest = Math.max(longest, Files.size(log));
        }
      } finally {
        done.set(true);
        reading.join();
      }
    }

    assertThat(longest).isLessThan(LOG_BYTES_EXPECTED_MAX);
  }

  /** A compaction deletes in the order of keys, and so changes pages all over the table. */
  @Test
  void scatteredDeletionsKeepTheLogShort() throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("scattered"));
    Path log = directory.resolve("data.sqlite-wal");
    List<Mutation> records = new ArrayList<>();
    List<Mutation> deletions = new ArrayList<>();
    for (int i = 0; i < SCATTERED; i++) {
      records.add(new Mutation.Put(TABLE, key(i), noise(i, 300)));
      deletions.add(new Mutation.Delete(TABLE, key(i)));
    }
    Collections.shuffle(deletions, new Random(1));
    long longest = 0;

    try (StorageEngine engine = open(directory)) {
      engine.commit(records);
      for (int i = 0; i < SCATTERED / 2; i += SCATTERED / 50) {
        engine.commit(deletions.subList(i, i + SCATTERED / 50));
        longest = Math.max(longest, Files.size(log));
      }
    }

    // Without views, the writer's own checkpoint always succeeds.
    assertThat(longest).isLessThan(64L << 20);
  }

  @Test
  void aLongViewStaysStableAndReclaimingCutsTheLogOffAfterwards() throws IOException {
    Path directory = stored();
    Path log = directory.resolve("data.sqlite-wal");
    try (StorageEngine engine = open(directory)) {
      try (StorageView view = engine.view()) {
        for (int i = 0; i < 100; i++) {
          engine.commit(
              List.of(
                  new Mutation.Delete(TABLE, key(i)),
                  new Mutation.Put(TABLE, key(RECORDS + i), noise(i, 1 << 20))));
        }
        engine.barrier();
        assertThat(count(view)).isEqualTo(RECORDS);
      }
      assertThat(Files.size(log)).isGreaterThan(100L << 20);

      engine.reclaim();

      assertThat(Files.size(log)).isZero();
    }
  }

  @Test
  void reclaimingGivesFreePagesBack() throws IOException {
    Path directory = stored();
    try (StorageEngine engine = open(directory)) {
      for (int i = 0; i < 16; i++) {
        engine.commit(List.of(new Mutation.Put(TABLE, key(RECORDS + i), noise(i, 1 << 20))));
      }
      engine.reclaim();
      long before = engine.size().allocatedBytes();
      engine.commit(List.of(new Mutation.DeleteRange(TABLE, key(RECORDS), Bytes.EMPTY)));
      assertThat(engine.size().inUseBytes()).isLessThan(before - (15L << 20));

      engine.reclaim();

      assertThat(engine.size().allocatedBytes()).isLessThan(before - (15L << 20));
    }
  }

  @Test
  void sessionsThatSyncFlushTheCacheOfAMacsDrive() throws IOException, SQLException {
    try (SqliteFile file = SqliteFile.lock(stored(), 1 << 20);
        Session writer = file.openWriter(List.of(TABLE));
        Session checkpointer = file.openCheckpointer()) {
      for (Session session : List.of(writer, checkpointer)) {
        assertThat(session.numbers("PRAGMA fullfsync", 1)).containsExactly(1);
        assertThat(session.numbers("PRAGMA checkpoint_fullfsync", 1)).containsExactly(1);
      }
    }
  }

  @Test
  void viewsAreBounded() throws IOException {
    Path directory = stored();
    try (StorageEngine engine = open(directory)) {
      for (int round = 0; round < 2; round++) {
        List<StorageView> views = new ArrayList<>();
        for (int i = 0; i < Readers.SESSIONS_MAX; i++) {
          views.add(engine.view());
        }

        assertThatThrownBy(engine::view)
            .isInstanceOf(StorageException.Failed.class)
            .hasMessageContaining("256 open views");
        views.forEach(StorageView::close);
      }
    }
  }

  @Test
  void anyToolOfTheFamilyReadsTheFile() throws IOException, SQLException {
    Path directory = stored();

    try (Connection other = connect(directory);
        Statement statement = other.createStatement();
        var rows = statement.executeQuery("SELECT count(*), min(CAST(k AS TEXT)) FROM records")) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.getInt(1)).isEqualTo(RECORDS);
      assertThat(rows.getString(2)).isEqualTo("10000000");
    }
  }

  @Test
  void theNativeLibraryIsUnpackedIntoItsDirectory() throws IOException {
    Path natives = Files.createDirectory(temporary.resolve("natives"));

    Path library = SqliteLibrary.unpacked(natives);

    assertThat(files(natives)).containsExactly(library);
  }

  @Test
  void failuresMapToExceptionKinds() {
    assertThat(failure(SQLiteErrorCode.SQLITE_FULL))
        .isInstanceOf(StorageException.Full.class)
        .hasMessageContaining("somewhere/data.sqlite")
        .hasMessageContaining("free space");
    // This error occurs at startup on a full disk.
    assertThat(failure(SQLiteErrorCode.SQLITE_IOERR_SHMSIZE))
        .isInstanceOf(StorageException.Full.class);
    assertThat(
            SqliteFailures.of(
                "open", Path.of("somewhere"), new IOException("No space left on device")))
        .isInstanceOf(StorageException.Full.class)
        .hasMessageContainingAll("somewhere", "No space left on device", "free space");
    assertThat(SqliteFailures.of("open", Path.of("somewhere"), new IOException("Is a directory")))
        .isInstanceOf(StorageException.Failed.class);
    assertThat(failure(SQLiteErrorCode.SQLITE_CORRUPT))
        .isInstanceOf(StorageException.Damaged.class);
    assertThat(failure(SQLiteErrorCode.SQLITE_CORRUPT_INDEX))
        .isInstanceOf(StorageException.Damaged.class);
    assertThat(failure(SQLiteErrorCode.SQLITE_NOTADB)).isInstanceOf(StorageException.Damaged.class);
    assertThat(failure(SQLiteErrorCode.SQLITE_IOERR_FSYNC))
        .isInstanceOf(StorageException.Failed.class)
        .hasMessageContaining("check the disk");
    assertThat(failure(SQLiteErrorCode.SQLITE_CANTOPEN))
        .isInstanceOf(StorageException.Failed.class);
  }

  private static StorageException failure(SQLiteErrorCode code) {
    return SqliteFailures.of("commit", Path.of("somewhere"), new SQLiteException("as said", code));
  }

  private static Connection connect(Path directory) throws SQLException {
    return JDBC.createConnection(
        JDBC.PREFIX + directory.resolve("data.sqlite").toUri(), new Properties());
  }

  private StorageEngine open(Path directory) {
    return new SqliteBackend()
        .open(new StorageOptions(directory, List.of(TABLE), 4 << 20, temporary));
  }

  private Path stored() throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("stored"));
    try (StorageEngine engine = open(directory)) {
      List<Mutation> batch = new ArrayList<>();
      for (int i = 0; i < RECORDS; i++) {
        batch.add(new Mutation.Put(TABLE, key(i), noise(i, 200)));
      }
      engine.commit(batch);
    }
    return directory;
  }

  private void readAll(Path directory) {
    try (StorageEngine engine = open(directory);
        StorageView view = engine.view()) {
      assertThat(count(view)).isEqualTo(RECORDS);
    }
  }

  private static int count(StorageView view) {
    int count = 0;
    try (Cursor cursor = view.scan(TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        assertThat(cursor.key()).isEqualTo(key(count));
        count++;
      }
    }
    return count;
  }

  private static boolean get(StorageView view, Bytes key) {
    boolean[] there = new boolean[1];
    view.get(TABLE, List.of(key), (position, value) -> there[0] = true);
    return there[0];
  }

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(10_000_000 + number));
  }

  private static Bytes noise(int seed, int length) {
    byte[] value = new byte[length];
    new SplittableRandom(seed).nextBytes(value);
    return Bytes.of(value);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Test
  void stoppedReclaimingMovesNoPages() throws IOException {
    try (StorageEngine engine = open(stored())) {
      engine.commit(List.of(new Mutation.Put(TABLE, key(RECORDS), noise(1, 1 << 20))));
      engine.commit(List.of(new Mutation.DeleteRange(TABLE, key(RECORDS), Bytes.EMPTY)));

      engine.stopReclaiming();
      engine.reclaim();

      assertThat(engine.size().allocatedBytes() - engine.size().inUseBytes())
          .isGreaterThan(900_000);
    }
  }
}
