// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the metrics that the manual, the alert rules and the dashboard name. */
public final class MonitoringFiles {
  static final List<Path> ALL =
      List.of(
          Path.of("../../docs/operate/monitoring.md"),
          Path.of("../../docs/monitoring/alerts.yml"),
          Path.of("../../docs/monitoring/dashboard.json"));

  private static final Pattern METRIC =
      Pattern.compile("\\b(?:cairn|etcd|grpc|jvm|process)_[a-z_]+[a-z]\\b(?!=)");

  /** Label names that look like metric names. */
  private static final List<String> LABELS = List.of("grpc_code", "grpc_method", "grpc_service");

  private MonitoringFiles() {}

  /** Returns the named metrics that a member publishes only with {@code --consensus postgres}. */
  public static List<String> journalMetrics() throws IOException {
    List<String> named = new ArrayList<>();
    for (Path file : ALL) {
      named.addAll(metricsIn(file));
    }
    return named.stream().filter(name -> name.startsWith("cairn_journal_")).toList();
  }

  static List<String> metricsIn(Path file) throws IOException {
    return METRIC
        .matcher(Files.readString(file))
        .results()
        .map(MatchResult::group)
        .filter(name -> !LABELS.contains(name))
        .distinct()
        .toList();
  }
}
