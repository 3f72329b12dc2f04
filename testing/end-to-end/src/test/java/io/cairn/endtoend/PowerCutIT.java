// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendrocksdb.RocksDbBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.conformancetests.Seeds;
import io.cairn.conformancetests.powercut.PowerCuts;
import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Simulates power cuts while a native engine commits. {@code -Dcairn.images=1000} sets the number
 * of disk images per engine, and {@code -Dcairn.engine=lmdb} selects one engine. Failing images are
 * kept in {@code target/power-cuts}.
 */
@Concurrent
final class PowerCutIT {
  private static final int IMAGES = Integer.getInteger("cairn.images", 30);
  private static final String ENGINE = System.getProperty("cairn.engine", "all");
  private static final long SEED = Long.getLong("cairn.seed", Seeds.baseOfThisRun());

  /** Enough commits for SQLite to checkpoint its log and for RocksDB to merge files. */
  private static final int COMMITS = IMAGES > 100 ? 400 : 150;

  /** A backend and its shared-memory file, if it has one. */
  record Row(StorageBackend backend, List<String> sharedMemory) {
    @Override
    public String toString() {
      return backend.descriptor().name() + " -Dcairn.seed=" + SEED;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row(new LmdbBackend(), List.of("lock.mdb")),
          new Row(new RocksDbBackend(), List.of()),
          new Row(new SqliteBackend(), List.of("data.sqlite-shm")));

  @ParameterizedTest(name = "{0}")
  @FieldSource("ROWS")
  void everyImageHoldsAPrefixOfTheCommits(Row row) throws Exception {
    String name = row.backend().descriptor().name();
    assumeThat(ENGINE).isIn("all", name);
    assumeThat(PowerCuts.areAvailable()).as("strace can be used").isTrue();
    Path target = Files.createDirectories(Path.of("target", "power-cuts"));
    Path scratch = Files.createTempDirectory(target.toAbsolutePath(), name + "-");

    PowerCuts.Report report = new PowerCuts(row.backend(), scratch, SEED, COMMITS).run(IMAGES);

    System.out.printf("power cuts of %s, seed %d: %s%n", name, SEED, report);
    if (name.equals("rocksdb")) {
      // RocksDB refuses a MANIFEST that ends in zeros, with an error that names the file. This
      // known limitation is described in docs/operate/backends.md.
      assertThat(report.failures())
          .allMatch(failure -> failure.contains("MANIFEST") && failure.contains("checksum"))
          .hasSizeLessThanOrEqualTo(1 + IMAGES / 100);
    } else {
      assertThat(report.failures()).isEmpty();
    }
    assertThat(report.images()).isEqualTo(IMAGES);
    assertThat(report.lossy()).as("images that had something to lose").isPositive();
    assertThat(report.contents()).isGreaterThan(Math.min(IMAGES, COMMITS) / 10);
    assertThat(report.mappedFiles()).isEqualTo(row.sharedMemory());
  }
}
