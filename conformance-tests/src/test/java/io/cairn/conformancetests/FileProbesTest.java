// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.storage.StorageBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Each probe of an engine's files finds the flaw that it is for, and passes the model. */
final class FileProbesTest {
  interface Probe {
    void examine(StorageBackend backend, Path directory, TestReporter reporter) throws IOException;
  }

  record Row(Flaw flaw, String finding, Probe probe) {
    @Override
    public String toString() {
      return flaw.name();
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row(
              Flaw.S6_ONLY_OPEN_VERIFIES,
              "open engine, a GET",
              (b, d, r) -> new DamageProbe(b, d, r).examineWhileOpen(DamageProbe.Read.GET)),
          new Row(
              Flaw.S6_A_REWRITE_COPIES_WITHOUT_VERIFYING,
              "a reclaim and a reopen",
              (b, d, r) -> new DamageProbe(b, d, r).examineReclaim()),
          new Row(
              Flaw.S6_A_DAMAGED_LENGTH_ENDS_THE_FILE,
              "from the start of a key",
              (b, d, r) -> new DamageProbe(b, d, r).examineFraming(8)),
          new Row(
              Flaw.S8_FILES_WITHOUT_THE_MARK_ARE_DISCARDED,
              "'LOCK' was removed",
              (b, d, r) -> new LostFileProbe(b, d, r).examine(LostFileProbe.Loss.REMOVED)),
          new Row(
              Flaw.S8_THE_MARK_IS_IGNORED,
              "isCreated",
              (b, d, r) -> new LostFileProbe(b, d, r).examine(LostFileProbe.Loss.REMOVED)));

  @TempDir Path scratch;
  private final List<String> remarks = new ArrayList<>();
  private final TestReporter reporter = entry -> remarks.addAll(entry.keySet());

  @ParameterizedTest
  @FieldSource("ROWS")
  void probeFindsItsFlaw(Row row) throws IOException {
    row.probe().examine(new ModelBackend(), directory("right"), reporter);

    assertThatThrownBy(
            () -> row.probe().examine(new ModelBackend(row.flaw()), directory("wrong"), reporter))
        .hasMessageContaining(row.finding());
    assertThat(remarks).doesNotContain("not tried");
  }

  @Test
  void storeThatOpensEmptyWithoutItsOnlyFileGetsACaveat() throws IOException {
    new LostFileProbe(new ModelBackend(), directory("model"), reporter)
        .examine(LostFileProbe.Loss.REMOVED);

    assertThat(remarks).containsExactly("caveat");
  }

  @Test
  void filesAreKeptOnceForEachBuildAndAChangeOfTheirFormatIsFound() throws IOException {
    Path first = scratch.resolve("kept/1.zip");
    KeptFiles same = new KeptFiles(new ModelBackend(), scratch);
    KeptFiles changed = new KeptFiles(new ModelBackend(Flaw.S14_THE_FORMAT_HAS_CHANGED), scratch);

    same.examine(first, reporter);
    assertThat(remarks).containsOnlyOnce("not tried");
    same.examine(first.resolveSibling("2.zip"), reporter);

    assertThat(remarks).containsOnlyOnce("not tried");
    for (String own : List.of("1.zip", "3.zip")) {
      assertThatThrownBy(() -> changed.examine(first.resolveSibling(own), reporter))
          .hasMessageContaining(first.toString());
    }
    assertThat(scratch.resolve("kept").toFile().list()).containsOnly("1.zip", "2.zip");
  }

  /** The zip files of authors hold these batches, so no later kit may expect other ones. */
  @Test
  void keptBatchesNeverChange() throws IOException {
    Path zip = scratch.resolve("kept/1.zip");

    new KeptFiles(new ModelBackend(), scratch).examine(zip, reporter);

    try (ZipFile kept = new ZipFile(zip.toFile())) {
      assertThat(kept.getEntry("closed/state").getCrc()).isEqualTo(1_732_890_138L);
    }
  }

  private Path directory(String name) throws IOException {
    return Files.createDirectories(scratch.resolve(name).resolve("engine"));
  }
}
