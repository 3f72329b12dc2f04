// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.benchmarks.program.Program;
import io.cairn.benchmarks.program.UsageException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReportTest {
  @Test
  void tableHoldsMediansOfRatiosWithinRounds() throws UsageException {
    Report report = new Report(List.of("rocksdb", "etcd"));
    report.note("Date", "today");
    Row put = Row.parse(List.of("put:256")).getFirst();
    // The ratios of lmdb to rocksdb are 0.5, 2 and 0.8; the ratio of the medians would be 0.5.
    round(report, put, 10, 100, 50);
    round(report, put, 20, 20, 40);
    round(report, put, 30, 200, 160);

    assertThat(report.markdown())
        .isEqualTo(
            """
            - Date: today

            | row | what | server | n | figure | to rocksdb | p99 to rocksdb | to etcd | p99 to etcd | generator |
            |---|---|---|--:|--:|--:|--:|--:|--:|--:|
            | put:256 | put | etcd | 3 | 20.0 /s | 0.15 | 4.00 | 1.00 | 1.00 | 30 % |
            | put:256 | put | rocksdb | 3 | 100 /s | 1.00 | 1.00 | 6.67 | 0.25 | 20 % |
            | put:256 | put | lmdb | 3 | 50.0 /s | 0.80 | 0.50 | 5.00 | 0.13 | 10 % |
            """);
  }

  @Test
  void missingFiguresAreDashesInTheTableAndNullInJson(@TempDir Path directory) throws Exception {
    Report report = new Report(List.of("etcd"));
    Row disk = Row.parse(List.of("disk")).getFirst();
    report.add("cairn", disk, Sample.plain(2));
    report.add("cairn", disk, Sample.plain(3));
    Path file = directory.resolve("figures.json");

    Program.writeJson(file, report.json());

    assertThat(report.markdown()).endsWith("| cairn | 2 | 2.50 MB | - | - | - |\n");
    assertThat(file).content().contains("\"disk\"", "\"value\": 3.0", "\"p99Micros\": null");
  }

  @Test
  void usualRowsAreWrittenAsTheyAreRead() throws UsageException {
    List<String> usual = List.of(Row.USUAL.split(",", -1));

    List<Row> rows = Row.parse(usual);

    assertThat(rows).extracting(Row::name).containsExactlyElementsOf(usual);
  }

  @Test
  void everyRowBelongsToOneTrial() throws UsageException {
    List<Trial> trials =
        List.of(
            new FreshStartTrial(), new ServingTrial(), new ManyKeysTrial(), new SlowDiskTrial());

    for (Row row : Row.parse(List.of(Row.USUAL.split(",", -1)))) {
      assertThat(trials.stream().filter(trial -> !trial.of(List.of(row)).isEmpty()))
          .as(row.name())
          .hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "put", "put:0", "put5:1", "range:5", "range0:5", "memory:1", "largelist5"})
  void malformedRowIsRefused(String text) {
    assertThatThrownBy(() -> Row.parse(List.of(text)))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("unknown row '" + text + "'; the rows are start,");
  }

  private static void round(Report report, Row row, double etcd, double rocksdb, double lmdb) {
    report.add("etcd", row, new Sample(etcd, 40, 0.3));
    report.add("rocksdb", row, new Sample(rocksdb, 10, 0.2));
    report.add("lmdb", row, new Sample(lmdb, 5, 0.1));
  }
}
