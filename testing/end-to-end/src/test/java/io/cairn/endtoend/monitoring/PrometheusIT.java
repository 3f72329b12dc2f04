// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses promtool to check a server's metrics and to test the alert rules. */
@Concurrent
final class PrometheusIT {
  /** Warnings about naming conventions, which promtool also reports for etcd's metrics. */
  private static final Pattern STYLE =
      Pattern.compile(
          ".*(should (not )?have \"_total\" suffix|use base unit \"seconds\" instead of"
              + " \"milliseconds\")");

  private static final int STYLE_ONLY = 3;

  private static final String RULE_TESTS =
      "src/test/resources/io/cairn/endtoend/monitoring/alerts-test.yml";

  /**
   * The etcd metrics that may be absent: those for components that Cairn lacks, and those with
   * unstable names.
   */
  private static final Pattern ABSENT =
      Pattern.compile(
          "go_.*|etcd_debugging_.*|etcd_snap_.*|etcd_grpc_proxy_.*"
              + "|etcd_server_(feature_enabled|learner_promote_successes)"
              + "|process_virtual_memory_max_bytes");

  /** What etcd's alerts select, without the series that appear only with peers or calls. */
  private static final List<String> IN_ETCDS_ALERTS =
      List.of(
          "up",
          "etcd_disk_backend_commit_duration_seconds_bucket",
          "etcd_disk_wal_fsync_duration_seconds_bucket",
          "etcd_mvcc_db_total_size_in_bytes",
          "etcd_mvcc_db_total_size_in_use_in_bytes",
          "etcd_server_has_leader",
          "etcd_server_leader_changes_seen_total",
          "etcd_server_proposals_failed_total",
          "etcd_server_quota_backend_bytes",
          "grpc_server_handled_total");

  @TempDir Path folder;

  private record Ended(int exitCode, List<String> lines) {}

  @Test
  void pageCanBeReadAndIsNamedAsEtcdNamesIt() throws Exception {
    String page;
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "--data-dir=" + folder.resolve("data"), "--backend=memory", "--metrics=extensive")) {
      page = MetricsPage.of(server).text();
    }

    Ended checked = promtool(page, "check", "metrics");

    assertThat(checked.lines()).isNotEmpty().allMatch(STYLE.asMatchPredicate());
    assertThat(checked.exitCode()).isEqualTo(STYLE_ONLY);
  }

  @Test
  void metricsOfEtcdAreThereWithTheirTypes() throws Exception {
    Map<String, String> wanted;
    try (ServerProcess etcd =
        ServerProcess.start(ServerProcess.Kind.ETCD, folder.resolve("etcd"))) {
      wanted = MetricsPage.at(URI.create("http://127.0.0.1:" + etcd.port())).types();
    }
    wanted.keySet().removeIf(ABSENT.asMatchPredicate());

    try (EmbeddedServer server =
        EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory")) {
      assertThat(wanted).hasSizeGreaterThan(40);
      assertThat(MetricsPage.of(server).types()).containsAllEntriesOf(wanted);
    }
  }

  @Test
  @Tag("soak")
  void alertsFireWhenTheyShould() throws Exception {
    Ended tested = promtool("", "test", "rules", RULE_TESTS);

    assertThat(tested.exitCode()).as(String.join("\n", tested.lines())).isZero();
  }

  @Test
  void alertsOfEtcdAndCairnSelectTheJobOfTheManual() throws Exception {
    String manual = Files.readString(Path.of("../../docs/operate/monitoring.md"));
    Matcher job = Pattern.compile("job_name: (\\S+)").matcher(manual);
    assertThat(job.find()).as("the manual names a job").isTrue();
    StringBuilder test = new StringBuilder("tests:\n- interval: 1m\n  input_series:\n");
    try (EmbeddedServer server =
        EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory")) {
      Stream.concat(Stream.of("up"), MetricsPage.of(server).values().keySet().stream())
          .map(series -> series.split("[{]", 2)[0])
          .distinct()
          .map(
              name -> "  - {series: '%s{job=\"%s\"}', values: '1'}\n".formatted(name, job.group(1)))
          .forEach(test::append);
    }
    test.append("  promql_expr_test:\n").append(selectsOneSeries("up", ".*cairn.*"));
    IN_ETCDS_ALERTS.forEach(name -> test.append(selectsOneSeries(name, ".*etcd.*")));
    Path file = Files.writeString(folder.resolve("selectors.yml"), test);

    Ended tested = promtool("", "test", "rules", file.toString());

    assertThat(tested.exitCode()).as(String.join("\n", tested.lines())).isZero();
  }

  private static String selectsOneSeries(String metric, String jobs) {
    return "  - {expr: 'count(%s{job=~\"%s\"})', exp_samples: [{labels: '{}', value: 1}]}\n"
        .formatted(metric, jobs);
  }

  private static Ended promtool(String input, String... arguments) throws Exception {
    Process process =
        new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    try (OutputStream out = process.getOutputStream()) {
      out.write(input.getBytes(UTF_8));
    }
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    return new Ended(process.waitFor(), lines);
  }
}
