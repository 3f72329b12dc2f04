// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scattered deletions leave gaps in the pages of a B-tree, which a reclaim closes. */
@Tag("soak")
final class ThinnedEngineTest {
  private static final Table TABLE = new Table("records", Table.KeyOrder.ASCENDING);
  private static final int BYTES = 10 << 20;
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path data;

  private final SplittableRandom random = new SplittableRandom(1);
  private int deletedPercent = 40;

  @ParameterizedTest
  @ValueSource(ints = {150, 450, 900})
  void lmdbIsPacked(int meanBytes) throws IOException {
    assertPacked(new LmdbBackend(), rows(meanBytes));
  }

  @ParameterizedTest
  @ValueSource(ints = {150, 2400})
  void sqliteIsPacked(int meanBytes) throws IOException {
    assertPacked(new SqliteBackend(), rows(meanBytes));
  }

  @Test
  void lmdbIsPackedIfAllRowsHaveOneLength() throws IOException {
    assertPacked(
        new LmdbBackend(), IntStream.range(0, BYTES / 300).mapToObj(i -> row(i, 300)).toList());
  }

  @Test
  void smallDeletionFreesItsSpaceToo() throws IOException {
    deletedPercent = 5;

    assertPacked(new LmdbBackend(), rows(450));
    assertPacked(new SqliteBackend(), rows(450));
  }

  @Test
  void sqliteTableOfR6IsPacked() throws IOException, SQLException {
    open(new SqliteBackend()).close();
    try (Connection file =
            DriverManager.getConnection("jdbc:sqlite:" + data.resolve("sqlite/data.sqlite"));
        Statement statement = file.createStatement()) {
      statement.execute("DROP TABLE records");
      statement.execute(
          "CREATE TABLE records (k BLOB NOT NULL PRIMARY KEY, v BLOB NOT NULL) WITHOUT ROWID");
    }

    assertPacked(new SqliteBackend(), rows(450));
  }

  @Test
  void longAndEmptyValuesSurvive() throws IOException {
    List<Mutation.Put> rows = rows(450);
    for (int i = 0; i < 12; i++) {
      rows.set(5000 + i, row(5000 + i, i % 4 * MEBIBYTE));
    }

    assertPacked(new LmdbBackend(), rows);
    assertPacked(new SqliteBackend(), rows);
  }

  @Test
  void recordOfAFewKilobytesTakesNoWholePageOfSqlite() throws IOException {
    try (StorageEngine engine = open(new SqliteBackend())) {
      engine.commit(List.copyOf(rows(2400)));

      assertThat(engine.size().inUseBytes()).isLessThan(BYTES * 3L / 2);
    }
  }

  /** The kept shares are just above those at which the libraries merge pages. */
  @Test
  void gapsStayWithinTheDocumentedBounds() throws IOException {
    assertThat(factorAfterThinning(new LmdbBackend(), 26)).isBetween(3.5, 4.5);
    assertThat(factorAfterThinning(new SqliteBackend(), 35)).isBetween(2.5, 3.5);
  }

  /** Returns the bytes in use per byte of the remaining rows. */
  private double factorAfterThinning(StorageBackend backend, int keptPercent) throws IOException {
    List<Mutation.Put> rows = IntStream.range(0, 50_000).mapToObj(i -> row(i, 110)).toList();
    List<Mutation> deletions =
        IntStream.range(0, rows.size())
            .filter(i -> i * keptPercent / 100 == (i + 1) * keptPercent / 100)
            .<Mutation>mapToObj(i -> new Mutation.Delete(TABLE, rows.get(i).key()))
            .toList();
    try (StorageEngine engine = open(backend)) {
      engine.commit(List.copyOf(rows));
      engine.commit(deletions);
      int rowBytes = rows.getFirst().key().length() + rows.getFirst().value().length();
      return (double) engine.size().inUseBytes() / (rowBytes * (rows.size() - deletions.size()));
    }
  }

  /** Deletes some of the short rows, and expects the rest to be about as dense as before. */
  private void assertPacked(StorageBackend backend, List<Mutation.Put> rows) throws IOException {
    List<Mutation> deletions = new ArrayList<>();
    List<Mutation.Put> kept = new ArrayList<>();
    for (Mutation.Put row : rows) {
      if (random.nextInt(100) < deletedPercent && row.value().length() % MEBIBYTE != 0) {
        deletions.add(new Mutation.Delete(TABLE, row.key()));
      } else {
        kept.add(row);
      }
    }
    try (StorageEngine engine = open(backend)) {
      engine.commit(List.copyOf(rows));
      long full = engine.size().inUseBytes();
      engine.commit(deletions);

      engine.reclaim();
      engine.barrier();

      assertThat(full - engine.size().inUseBytes())
          .isGreaterThan(BYTES / 100L * deletedPercent * 3 / 4);
    }
    List<Mutation.Put> found = new ArrayList<>();
    try (StorageEngine engine = open(backend);
        StorageView view = engine.view();
        Cursor cursor = view.scan(TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        found.add(new Mutation.Put(TABLE, cursor.key(), cursor.value()));
      }
    }
    assertThat(found.equals(kept)).as("the rows are unchanged").isTrue();
  }

  private List<Mutation.Put> rows(int meanBytes) {
    List<Mutation.Put> rows = new ArrayList<>();
    for (int i = 0; i < BYTES / meanBytes; i++) {
      rows.add(row(i, meanBytes / 2 + random.nextInt(meanBytes)));
    }
    return rows;
  }

  private Mutation.Put row(int number, int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return new Mutation.Put(
        TABLE, Bytes.utf8(Integer.toString(10_000_000 + number)), Bytes.of(value));
  }

  private StorageEngine open(StorageBackend backend) throws IOException {
    Path directory = Files.createDirectories(data.resolve(backend.descriptor().name()));
    return backend.open(new StorageOptions(directory, List.of(TABLE), 64 << 20, data));
  }
}
