// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.Http;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a cluster, as etcd's published dashboards and alert rules use them. */
@Tag("slow")
final class ClusterMetricsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir static Path folder;

  private static TestCluster cluster;

  /**
   * A metric of the published dashboards or alert rules.
   *
   * @param moves whether it grows when keys are written through a member
   */
  private record Used(String name, String type, boolean moves) {}

  private static final List<Used> USED =
      List.of(
          new Used("etcd_debugging_mvcc_keys_total", "gauge", true),
          new Used("etcd_disk_backend_commit_duration_seconds", "histogram", true),
          new Used("etcd_disk_wal_fsync_duration_seconds", "histogram", true),
          new Used("etcd_mvcc_db_total_size_in_bytes", "gauge", true),
          new Used("etcd_mvcc_db_total_size_in_use_in_bytes", "gauge", true),
          new Used("etcd_network_client_grpc_received_bytes_total", "counter", true),
          new Used("etcd_network_client_grpc_sent_bytes_total", "counter", true),
          new Used("etcd_network_peer_received_bytes_total", "counter", true),
          new Used("etcd_network_peer_round_trip_time_seconds", "histogram", true),
          new Used("etcd_network_peer_sent_bytes_total", "counter", true),
          new Used("etcd_network_peer_sent_failures_total", "counter", false),
          new Used("etcd_server_has_leader", "gauge", false),
          new Used("etcd_server_leader_changes_seen_total", "counter", false),
          new Used("etcd_server_proposals_applied_total", "gauge", true),
          new Used("etcd_server_proposals_committed_total", "gauge", true),
          new Used("etcd_server_proposals_failed_total", "counter", false),
          new Used("etcd_server_proposals_pending", "gauge", false),
          new Used("etcd_server_quota_backend_bytes", "gauge", false),
          new Used("grpc_server_handled_total", "counter", true),
          new Used("grpc_server_handling_seconds", "histogram", true),
          new Used("grpc_server_started_total", "counter", true),
          new Used("process_resident_memory_bytes", "gauge", false));

  @BeforeAll
  static void start() throws Exception {
    cluster = TestCluster.start(folder, "--metrics=extensive");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void metricsOfDashboardsAndAlertRulesMoveWithTheirType() throws Exception {
    EmbeddedServer member = cluster.members().getFirst();
    MetricsPage before = MetricsPage.of(member);
    for (int i = 0; i < 20; i++) {
      assertThat(put(member, "dashboard-" + i)).isEqualTo(200);
    }

    for (Used used : USED) {
      assertThat(before.types()).containsEntry(used.name(), used.type());
      if (used.moves()) {
        String series = used.type().equals("histogram") ? used.name() + "_count" : used.name();
        // Commits, engine size sampling and pings happen in the background.
        Eventually.holds(
            used.name() + " grows",
            PATIENCE,
            () -> MetricsPage.of(member).sum(series) > before.sum(series));
      }
    }
  }

  @Test
  void membersAgreeOnOneLeader() throws Exception {
    double leaders = 0;
    for (EmbeddedServer member : cluster.members()) {
      MetricsPage page = MetricsPage.of(member);
      leaders += page.sum("etcd_server_is_leader");
      assertThat(page.sum("etcd_server_has_leader")).isEqualTo(1);
      assertThat(page.sum("etcd_server_leader_changes_seen_total")).isPositive();
      assertThat(page.sum("etcd_network_active_peers")).isEqualTo(2);
      assertThat(page.sum("etcd_network_known_peers")).isEqualTo(3);
    }
    assertThat(leaders).isEqualTo(1);
  }

  @Test
  void callsAreCountedByMethodTypeAndCode() throws Exception {
    EmbeddedServer member = cluster.members().get(1);
    String put = "grpc_method=\"Put\"";
    MetricsPage before = MetricsPage.of(member);
    assertThat(before.text())
        .contains(
            "grpc_server_handled_total{grpc_code=\"DataLoss\",grpc_method=\"Watch\","
                + "grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"} 0\n")
        .contains("grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"")
        .contains("\netcd_server_version{server_version=\"3.7.1\"} 1\n")
        .contains("\netcd_cluster_version{cluster_version=\"3.7\"} 1\n");

    assertThat(put(member, "counted")).isEqualTo(200);
    assertThat(put(member, "")).isEqualTo(400);

    MetricsPage after = MetricsPage.of(member);
    assertThat(growth(before, after, "grpc_server_started_total", put)).isEqualTo(2);
    assertThat(growth(before, after, "grpc_server_handled_total", put, "grpc_code=\"OK\""))
        .isEqualTo(1);
    assertThat(
            growth(
                before, after, "grpc_server_handled_total", put, "grpc_code=\"InvalidArgument\""))
        .isEqualTo(1);
    assertThat(growth(before, after, "grpc_server_handling_seconds_count", put)).isEqualTo(2);
  }

  @Test
  void eventsOfWatchesAreCounted() throws Exception {
    EmbeddedServer member = cluster.members().getFirst();
    MetricsPage before = MetricsPage.of(member);
    try (HttpClient client = HttpClient.newHttpClient();
        Stream<String> lines =
            client
                .send(
                    HttpRequest.newBuilder(URI.create(member.clientUrl() + "/v3/watch"))
                        .timeout(PATIENCE)
                        .POST(
                            BodyPublishers.ofString("{\"create_request\":{\"key\":\"d2F0Y2g=\"}}"))
                        .build(),
                    BodyHandlers.ofLines())
                .body()) {
      Iterator<String> messages = lines.iterator();
      assertThat(messages.next()).contains("created");
      assertThat(put(member, "watch")).isEqualTo(200);
      assertThat(messages.next()).contains("events");

      Eventually.holds(
          "the event is counted",
          PATIENCE,
          () -> growth(before, MetricsPage.of(member), "etcd_debugging_mvcc_events_total") == 1);
      MetricsPage after = MetricsPage.of(member);
      String loop = "etcd_debugging_server_watch_send_loop_";
      assertThat(growth(before, after, loop + "watch_stream_duration_seconds_count")).isEqualTo(1);
      assertThat(growth(before, after, loop + "control_stream_duration_seconds_count"))
          .isEqualTo(1);
      client.shutdownNow();
    }
  }

  @Test
  void healthChecksAreCounted() throws Exception {
    EmbeddedServer member = cluster.members().getFirst();
    MetricsPage before = MetricsPage.of(member);

    assertThat(get(member, "/health")).isEqualTo(200);
    assertThat(get(member, "/readyz")).isEqualTo(200);

    MetricsPage after = MetricsPage.of(member);
    assertThat(growth(before, after, "etcd_server_health_success")).isEqualTo(1);
    assertThat(
            growth(
                before,
                after,
                "etcd_server_healthchecks_total",
                "name=\"linearizable_read\"",
                "status=\"success\"",
                "type=\"readyz\""))
        .isEqualTo(1);
  }

  @Test
  void keysAreCountedWhereTheyAreApplied() throws Exception {
    EmbeddedServer member = cluster.members().getLast();
    MetricsPage before = MetricsPage.of(member);
    assertThat(put(member, "deleted-1")).isEqualTo(200);
    assertThat(put(member, "deleted-2")).isEqualTo(200);

    member
        .store()
        .kv()
        .delete(Caller.LOCAL, new DeleteRequest(KeyRange.prefix(Bytes.utf8("deleted-")), false))
        .toCompletableFuture()
        .join();

    MetricsPage after = MetricsPage.of(member);
    assertThat(growth(before, after, "etcd_mvcc_put_total")).isGreaterThanOrEqualTo(2);
    assertThat(growth(before, after, "etcd_mvcc_delete_total")).isEqualTo(2);
    assertThat(
            growth(
                before,
                after,
                "etcd_server_request_duration_seconds_count",
                "type=\"DeleteRange\"",
                "success=\"true\""))
        .isEqualTo(1);
    assertThat(
            growth(before, after, "etcd_server_apply_duration_seconds_count", "op=\"DeleteRange\""))
        .isEqualTo(1);
  }

  private static double growth(
      MetricsPage before, MetricsPage after, String name, String... labels) {
    return after.sum(name, labels) - before.sum(name, labels);
  }

  private static int get(EmbeddedServer member, String path) throws Exception {
    return Http.get(member.clientUrl() + path).statusCode();
  }

  /** Puts a key through the gateway. Gateway calls count as gRPC calls. */
  private static int put(EmbeddedServer member, String key) throws Exception {
    String encoded = Base64.getEncoder().encodeToString(key.getBytes(UTF_8));
    String body = "{\"key\":\"%s\",\"value\":\"dg==\"}".formatted(encoded);
    return Http.post(member.clientUrl() + "/v3/kv/put", body).statusCode();
  }
}
