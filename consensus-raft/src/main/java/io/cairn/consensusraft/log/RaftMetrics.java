// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of the Raft implementation. */
@ThreadSafe
public final class RaftMetrics {
  public final Histogram logWrites = Histogram.ofSeconds(0.001, 14);
  public final Histogram logSyncs = Histogram.ofSeconds(0.001, 14);
  public final LongAdder lateHeartbeats = new LongAdder();

  /** Reports the counters, together with the values that the caller passes. */
  public void collect(MetricSink sink, int pendingProposals, long logBytes) {
    sink.gauge("etcd_server_proposals_pending", "Proposals of this member that are in flight.")
        .add(pendingProposals);
    sink.counter(
            "etcd_server_heartbeat_send_failures_total", "Heartbeats that the leader sent late.")
        .add(lateHeartbeats.sum());
    sink.histogram(
            "etcd_disk_wal_fsync_duration_seconds",
            "Time taken by each sync of the write-ahead log.")
        .add(logSyncs);
    sink.histogram(
            "etcd_disk_wal_write_duration_seconds",
            "Time taken by each write to the write-ahead log.")
        .add(logWrites);
    sink.gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the write-ahead log.")
        .add(logBytes);
  }
}
