// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.List;

/**
 * Metrics of etcd components that Cairn does not have: the v2 store, the proxy, the phases of
 * database commits, snapshot files, and compaction pauses. They stay at zero, as most of them do in
 * etcd. They exist because monitoring scripts check that all names are present.
 */
@ThreadSafe
final class AbsentParts implements MetricSource {
  private static final String HELP =
      "Not applicable to Cairn; exported for compatibility with etcd.";

  private static final List<String> COUNTERS =
      List.of(
          "etcd_debugging_store_expires_total",
          "etcd_debugging_store_watch_requests_total",
          "etcd_grpc_proxy_events_coalescing_total");

  private static final List<String> GAUGES =
      List.of(
          "etcd_debugging_store_watchers",
          "etcd_grpc_proxy_cache_hits_total",
          "etcd_grpc_proxy_cache_keys_total",
          "etcd_grpc_proxy_cache_misses_total",
          "etcd_grpc_proxy_watchers_coalescing_total");

  private static final List<String> HISTOGRAMS =
      List.of(
          "etcd_debugging_disk_backend_commit_rebalance_duration_seconds",
          "etcd_debugging_disk_backend_commit_spill_duration_seconds",
          "etcd_debugging_disk_backend_commit_write_duration_seconds",
          "etcd_debugging_snap_save_marshalling_duration_seconds",
          "etcd_debugging_snap_save_total_duration_seconds",
          "etcd_snap_db_fsync_duration_seconds",
          "etcd_snap_db_save_total_duration_seconds",
          "etcd_snap_fsync_duration_seconds");

  private final Histogram nothing = Histogram.ofSeconds(0.001, 14);
  private final Histogram noPause = Histogram.doubling(1, 1, 13);

  @Override
  public void collect(MetricSink sink) {
    COUNTERS.forEach(name -> sink.counter(name, HELP).add(0));
    GAUGES.forEach(name -> sink.gauge(name, HELP).add(0));
    HISTOGRAMS.forEach(name -> sink.histogram(name, HELP).add(nothing));
    sink.histogram("etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds", HELP)
        .add(noPause);
  }
}
