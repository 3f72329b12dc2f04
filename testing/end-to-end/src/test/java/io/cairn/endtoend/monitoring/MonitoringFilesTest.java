// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every metric named in the manual, the alert rules or the dashboard exists. */
final class MonitoringFilesTest {
  private static final Path MANUAL = Path.of("../../docs/monitoring.md");
  private static final Path FOLDER = Path.of("../../docs/monitoring");

  private static final Pattern METRIC =
      Pattern.compile("\\b(?:cairn|etcd|grpc|jvm|process)_[a-z_]+[a-z]\\b(?!=)");

  /** Label names that look like metric names. */
  private static final List<String> LABELS = List.of("grpc_code", "grpc_method", "grpc_service");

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

      for (Path file :
          List.of(MANUAL, FOLDER.resolve("alerts.yml"), FOLDER.resolve("dashboard.json"))) {
        List<String> named =
            METRIC
                .matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .filter(name -> !LABELS.contains(name))
                .distinct()
                .toList();
        assertThat(named).as(file.toString()).hasSizeGreaterThan(5).allMatch(page::has);
      }
    }
  }
}
