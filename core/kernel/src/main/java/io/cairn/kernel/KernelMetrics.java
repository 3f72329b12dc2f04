// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import io.cairn.internal.ApiVersion;
import io.cairn.kernel.cluster.ClusterFacade;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.lease.LeaseFacade;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StateView;
import io.cairn.kernel.watch.WatchFacade;
import io.cairn.kernel.watch.WatchStats;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.KeyRange;

/**
 * Reports the metrics of a kernel under etcd's names. The values are read from the kernel's
 * components at each scrape.
 */
@ThreadSafe
record KernelMetrics(
    KernelOptions options,
    Replica replica,
    Consensus consensus,
    RequestMetrics requests,
    LeaseFacade lease,
    WatchFacade watch,
    ClusterFacade cluster,
    Callers callers)
    implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    requests.collect(sink);
    replica.machine.collect(sink);
    lease.collect(sink);
    cluster.collect(sink);
    replica.compactor.collect(sink);
    sink.gauge("etcd_debugging_auth_revision", "The revision of the users and roles.")
        .add(callers.view().revision());
    collectMember(sink);
    collectProposals(sink);
    collectStore(sink);
    collectWatches(sink);
  }

  private void collectMember(MetricSink sink) {
    MemberStatus status = replica.memberStatus;
    String id = MemberIds.text(status.memberId());
    sink.gauge(
            "etcd_server_id", "Always 1; the label 'server_id' holds the member ID in hexadecimal.")
        .add(1, "server_id", id);
    sink.gauge(
            "etcd_server_version",
            "Always 1; the label 'server_version' holds the etcd version that this member "
                + "reports.")
        .add(1, "server_version", ApiVersion.SERVER);
    String clusterVersion = replica.members.membership().clusterVersion();
    MetricSink.Values cluster =
        sink.gauge(
            "etcd_cluster_version",
            "Always 1; the label 'cluster_version' holds the version that the members "
                + "agreed on.");
    if (!clusterVersion.isEmpty()) {
      // Omit the patch version, which is always 0.
      cluster.add(
          1, "cluster_version", clusterVersion.substring(0, clusterVersion.lastIndexOf('.')));
    }
    gauge(
        sink,
        "cairn_consensus_needs_majority",
        "1 if writes need a majority of the voting members, otherwise 0.",
        !(consensus instanceof SharedLogConsensus));
    gauge(
        sink,
        "etcd_server_has_leader",
        "1 if this member knows a leader, otherwise 0.",
        status.leadership().leader() != 0);
    gauge(
        sink,
        "cairn_serving",
        "0 while this member sends its clients to others, or has long been without a leader.",
        status.availability().isServing() && !status.availability().lacksLeader());
    gauge(
        sink,
        "etcd_server_is_leader",
        "1 if this member is the leader, otherwise 0.",
        status.leadership().self());
    gauge(
        sink,
        "etcd_server_is_learner",
        "1 if this member is a learner, otherwise 0.",
        status.isLearner());
    sink.counter(
            "etcd_server_leader_changes_seen_total",
            "Times that this member has learned of a new leader.")
        .add(status.leaderChanges());
    gauge(
        sink,
        "etcd_server_snapshot_apply_in_progress_total",
        "1 while this member installs a snapshot from the leader, otherwise 0.",
        replica.transfers.isReceiving());
    MetricSink.Values alarms =
        sink.gauge("etcd_debugging_server_alarms", "Active alarms, by member and type.");
    for (Alarm alarm : replica.alarms.list(Alarm.Kind.NONE)) {
      alarms.add(
          1, "alarm_type", alarm.kind().name(), "server_id", MemberIds.text(alarm.memberId()));
    }
  }

  private void collectProposals(MetricSink sink) {
    ConsensusStatus status = consensus.status();
    sink.gauge(
            "etcd_server_proposals_committed_total",
            "The index of the last log entry that this member knows to be committed.")
        .add(status.committedIndex());
    sink.gauge(
            "etcd_server_proposals_applied_total",
            "The index of the last log entry that this member has applied.")
        .add(replica.statePublisher.state().appliedIndex());
  }

  private void collectStore(MetricSink sink) {
    StorageSize size = replica.space.measure();
    sink.gauge(
            "etcd_mvcc_db_total_size_in_bytes",
            "Bytes that the storage engine occupies, including free space.")
        .add(size.allocatedBytes());
    sink.gauge(
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Bytes that count toward the quota, which excludes free space and garbage.")
        .add(size.inUseBytes());
    sink.gauge(
            "cairn_retained_bytes",
            "Bytes that would count toward the quota on a backend without compression.")
        .add(replica.space.retainedBytes());
    sink.gauge(
            "etcd_server_quota_backend_bytes",
            "The storage size in bytes above which writes are refused.")
        .add(options.effectiveQuotaBytes());
    MetricSink.Values caches = sink.gauge("cairn_cache_bytes", "Memory used by cached records.");
    caches.add(replica.cache.ownBytes(), "cache", "value");
    caches.add(replica.cache.borrowedBytes(), "cache", "secondary");
    State state;
    try (StateView view = StateView.pin(replica.statePublisher)) {
      state = view.state();
      sink.gauge("etcd_debugging_mvcc_keys_total", "Keys that exist at the current revision.")
          .add(view.keys().count(KeyRange.ALL, IndexReader.LATEST));
    }
    sink.gauge(
            "etcd_debugging_mvcc_current_revision",
            "The newest revision that this member has applied.")
        .add(state.revision());
    sink.gauge(
            "etcd_debugging_mvcc_compact_revision",
            "The revision below which history has been compacted.")
        .add(state.compactRevision());
  }

  private void collectWatches(MetricSink sink) {
    WatchStats stats = watch.stats();
    sink.gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.")
        .add(stats.streams());
    sink.gauge("etcd_debugging_mvcc_watcher_total", "Watchers on all open streams.")
        .add(stats.watchers());
    sink.gauge(
            "etcd_debugging_mvcc_slow_watcher_total",
            "Watchers that are catching up with the current revision.")
        .add(stats.slowWatchers());
    sink.gauge("etcd_debugging_mvcc_pending_events_total", "Events that are queued for watchers.")
        .add(stats.pendingRevisions());
  }

  private static void gauge(MetricSink sink, String name, String help, boolean value) {
    sink.gauge(name, help).add(value ? 1 : 0);
  }
}
