// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Every metric named in the manual, the alert rules or the dashboard exists. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the metrics of the process need Linux's /proc")
@Tag("slow")
final class MonitoringFilesTest {
  @TempDir Path folder;

  @Test
  void everyMetricThatIsNamedIsPublished() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            folder,
            "--metrics=extensive",
            "--archive-url=" + Files.createDirectory(folder.resolve("archive")),
            // The members share the file, and would otherwise race to create it.
            "--audit-log=" + Files.createFile(folder.resolve("audit.log")))) {
      MetricsPage page = MetricsPage.of(cluster.members().getFirst());

      // PostgresClusterIT checks these metrics, because they need a database.
      List<String> ofJournal = MonitoringFiles.journalMetrics();
      for (Path file : MonitoringFiles.ALL) {
        assertThat(MonitoringFiles.metricsIn(file))
            .as(file.toString())
            .filteredOn(name -> !ofJournal.contains(name))
            .hasSizeGreaterThan(5)
            .allMatch(page::has);
      }
    }
  }
}
