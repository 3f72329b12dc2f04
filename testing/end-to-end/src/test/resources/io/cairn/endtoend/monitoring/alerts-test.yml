rule_files:
  - ../../../../../../../../../docs/monitoring/alerts.yml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: 'cairn_serving{instance="m1"}'
        values: '1x5 0x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: CairnMemberNotServing
      - eval_time: 10m
        alertname: CairnMemberNotServing
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: warning
            exp_annotations:
              summary: m1 sends its clients to other members
              action: Check its disk and its network. Its log and the console name the cause.

  - interval: 1m
    input_series:
      - series: 'cairn_gc_seconds_total{instance="m1"}'
        values: '0x30'
      - series: 'etcd_server_has_leader{instance="m1"}'
        values: '1x5 0x20'
      - series: 'etcd_server_has_leader{instance="m2"}'
        values: '1x25'
    alert_rule_test:
      - eval_time: 5m
        alertname: CairnNoLeader
      - eval_time: 10m
        alertname: CairnNoLeader
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: critical
            exp_annotations:
              summary: 'm1 knows no leader: writes fail'
              action: Check that a majority of the members is running, and that they can reach each other.

  - interval: 1m
    input_series:
      - series: 'cairn_client_memory_refusals_total{instance="m1"}'
        values: '0x9 7x20'
      - series: 'cairn_client_memory_evictions_total{instance="m1"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: CairnClientMemoryExhausted
      - eval_time: 11m
        alertname: CairnClientMemoryExhausted
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: warning
            exp_annotations:
              summary: m1 refuses requests or closes connections because its clients hold too much memory
              action: The log names the client. Check it for leaked watchers or calls, or raise --memory-budget.

  # The database of m1 is slow and then unavailable. The member m2 only reconnects once.
  - interval: 1m
    input_series:
      - series: 'cairn_journal_available{instance="m1"}'
        values: '1x25 0x2 1x2'
      - series: 'cairn_journal_available{instance="m2"}'
        values: '1x26 0 1x3'
      - series: 'cairn_journal_exchange_duration_seconds_bucket{instance="m1",le="0.512"}'
        values: '0+50x30'
      - series: 'cairn_journal_exchange_duration_seconds_bucket{instance="m1",le="1.024"}'
        values: '0+100x30'
      - series: 'cairn_journal_exchange_duration_seconds_bucket{instance="m1",le="+Inf"}'
        values: '0+100x30'
      - series: 'cairn_journal_exchange_duration_seconds_bucket{instance="m2",le="0.008"}'
        values: '0+100x30'
      - series: 'cairn_journal_exchange_duration_seconds_bucket{instance="m2",le="+Inf"}'
        values: '0+100x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: CairnDatabaseSlow
      - eval_time: 25m
        alertname: CairnDatabaseSlow
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: warning
            exp_annotations:
              summary: m1 takes 1.01376 s to commit in PostgreSQL
              action: Check the database's disk, its synchronous standbys, its open transactions and the network.
      - eval_time: 27m
        alertname: CairnDatabaseUnavailable
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: critical
            exp_annotations:
              summary: 'm1 cannot use its PostgreSQL database: writes fail'
              action: Look for 'cannot use the database' in the member's log, which names the cause.
      - eval_time: 29m
        alertname: CairnDatabaseUnavailable

  # Half of the syncs take longer than half a second.
  - interval: 1m
    input_series:
      - series: 'cairn_gc_seconds_total{instance="m1"}'
        values: '0x30'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="m1",le="0.512"}'
        values: '0+50x30'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="m1",le="1.024"}'
        values: '0+100x30'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="m1",le="+Inf"}'
        values: '0+100x30'
    alert_rule_test:
      - eval_time: 25m
        alertname: CairnLogSyncSlow
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: warning
            exp_annotations:
              summary: 'm1 takes 1.01376 s to sync its log'
              action: Give the log a faster disk (--wal-dir), or move other load away from it.

  - interval: 1m
    input_series:
      - series: 'cairn_gc_seconds_total{instance="m1"}'
        values: '0x30'
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{instance="m1",job="cairn"}'
        values: '95x30'
      - series: 'etcd_server_quota_backend_bytes{instance="m1",job="cairn"}'
        values: '100x30'
      - series: 'cairn_refused_prefix{instance="m1",job="cairn",limit="quota"}'
        values: '_x18 1 stale'
      - series: 'cairn_index_bytes{instance="m1",job="cairn"}'
        values: '92x30'
      - series: 'cairn_index_limit_bytes{instance="m1",job="cairn"}'
        values: '100x30'
      - series: 'grpc_server_handled_total{instance="m1",grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV"}'
        values: '0+90x30'
      - series: 'grpc_server_handled_total{instance="m1",grpc_code="Unavailable",grpc_method="Put",grpc_service="etcdserverpb.KV"}'
        values: '0+10x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: CairnQuotaNearlyUsed
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              severity: critical
            exp_annotations:
              summary: 'm1 uses 95% of its quota; at 100 % it refuses puts'
              action: Compact, delete keys, or raise --quota-backend-bytes.
      - eval_time: 20m
        alertname: CairnPrefixRefused
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              limit: quota
              severity: critical
            exp_annotations:
              summary: 'm1 refuses puts below a prefix that fills its quota'
              action: The log names the prefix. Stop the client that writes there, delete its keys, and compact. Writes then resume.
      - eval_time: 20m
        alertname: CairnIndexNearlyFull
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              severity: critical
            exp_annotations:
              summary: 'm1 uses 92% of its index memory; at 100 % the cluster refuses puts'
              action: Compact, delete keys, or give the member more memory.
      - eval_time: 20m
        alertname: CairnRequestsFail
        exp_alerts:
          - exp_labels:
              instance: m1
              grpc_method: Put
              grpc_service: etcdserverpb.KV
              severity: critical
            exp_annotations:
              summary: 'm1 fails 10% of Put'
              action: "The member's log names the reason."

  - interval: 1m
    input_series:
      - series: 'cairn_archive_lag_seconds{instance="m1",job="cairn"}'
        values: '0.5x9 60+60x20'
      - series: 'cairn_archive_gaps_total{instance="m1",job="cairn"}'
        values: '0x9 1x90'
      - series: 'cairn_archive_failures_total{activity="check",instance="m2",job="cairn"}'
        values: '0x9 7+7x20'
      - series: 'cairn_archive_active{instance="m1",job="cairn"}'
        values: '1x30 0x20'
      - series: 'cairn_archive_active{instance="m2",job="cairn"}'
        values: '0x50'
    alert_rule_test:
      - eval_time: 12m
        alertname: CairnArchiveLags
      - eval_time: 19m
        alertname: CairnArchiveLags
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              severity: critical
            exp_annotations:
              summary: the archive of m1 lacks the last 10m 0s
              action: Look for 'cannot update the archive' in the leader's log. Otherwise a base is being uploaded, or the store is slow.
      - eval_time: 15m
        alertname: CairnArchiveIsNotShared
      - eval_time: 25m
        alertname: CairnArchiveIsNotShared
        exp_alerts:
          - exp_labels:
              activity: check
              instance: m2
              job: cairn
              severity: critical
            exp_annotations:
              summary: m2 does not find the leader's uploads in the archive
              action: Give all members the same bucket or shared volume in --archive-url, and check that the leader can update it.
      - eval_time: 9m
        alertname: CairnArchiveHasGap
      - eval_time: 11m
        alertname: CairnArchiveHasGap
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              severity: warning
            exp_annotations:
              summary: m1 could not archive some revisions
              action: Run 'cairnutl archive list' to see the gap, and check that later revisions are restorable.
      - eval_time: 80m
        alertname: CairnArchiveHasGap
      - eval_time: 33m
        alertname: CairnArchiveHasNoWriter
      - eval_time: 40m
        alertname: CairnArchiveHasNoWriter
        exp_alerts:
          - exp_labels:
              job: cairn
              severity: critical
            exp_annotations:
              summary: no member of cairn writes the archive
              action: Check that the cluster has a leader, and that every member has the option --archive-url.

  # The clock of a test starts at 0. The verification becomes two days old after 30 minutes.
  - interval: 1m
    input_series:
      - series: 'cairn_archive_verified_timestamp_seconds{instance="m1",job="cairn"}'
        values: '-171000x120'
      - series: 'cairn_archive_verified_timestamp_seconds{instance="m2",job="cairn"}'
        values: '-171000x120'
      - series: 'cairn_archive_active{instance="m1",job="cairn"}'
        values: '1x120'
      - series: 'cairn_archive_active{instance="m2",job="cairn"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 80m
        alertname: CairnArchiveNotVerified
      - eval_time: 100m
        alertname: CairnArchiveNotVerified
        exp_alerts:
          - exp_labels:
              instance: m1
              job: cairn
              severity: warning
            exp_annotations:
              summary: the archive of m1 has not been verified for two days
              action: Run 'cairnutl archive verify' daily, with credentials that may write its result.

  - interval: 1m
    input_series:
      - series: 'cairn_rival_members{instance="m1"}'
        values: '0x4 1x10'
    alert_rule_test:
      - eval_time: 4m
        alertname: CairnRivalCluster
      - eval_time: 8m
        alertname: CairnRivalCluster
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: critical
            exp_annotations:
              summary: m1 has found a second cluster that has split from its own
              action: Its log has the URLs. Stop the cluster whose data you do not keep.

  - interval: 1m
    input_series:
      - series: 'cairn_repairs_last_day{instance="m1",kind="rebuild"}'
        values: '1x20'
      - series: 'cairn_repairs_last_day{instance="m1",kind="rejoin"}'
        values: '0x9 1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: CairnRepeatedRepairs
      - eval_time: 11m
        alertname: CairnRepeatedRepairs
        exp_alerts:
          - exp_labels:
              instance: m1
              severity: warning
            exp_annotations:
              summary: m1 has repaired itself 2 times in 24 hours
              action: Read repairs/HISTORY in its data directory, and check its disk and memory.

  - interval: 1m
    input_series:
      - {series: 'cairn_members_equal_timestamp_seconds{instance="m1"}', values: '0x1500'}
      - {series: 'cairn_members_equal_timestamp_seconds{instance="m2"}', values: '0+60x1500'}
    alert_rule_test:
      - eval_time: 23h
        alertname: CairnComparisonOverdue
      - eval_time: 25h
        alertname: CairnComparisonOverdue
        exp_alerts:
          - exp_labels: {instance: m1, severity: warning}
            exp_annotations:
              summary: the data of m1 has not been found equal to that of all other members for over 12 hours
              action: Check that all members run the same release, and read the leader's log. For a very large store, lower --compact-hash-check-time.

  # The target of member c has vanished. Member b only restarts.
  - interval: 1m
    input_series:
      - series: 'cairn_peer_disconnected_seconds{instance="m1",job="store",Remote="b"}'
        values: '0 20 80 0x9'
      - series: 'cairn_peer_disconnected_seconds{instance="m1",job="store",Remote="c"}'
        values: '0+60x9'
    alert_rule_test:
      - eval_time: 4m
        alertname: CairnMemberMissing
        exp_alerts:
          - exp_labels: {job: store, Remote: c, severity: warning}
            exp_annotations:
              summary: member c of store is not connected to all others
              action: Find its name with 'etcdctl member list'. Start it, or replace it before another member fails.

  # Nothing fires for an etcd that fails, or for a new archive whose members have the labels of their pods.
  - interval: 1m
    input_series:
      - {series: 'up{instance="e0",job="kube-etcd"}', values: '0x90'}
      - {series: 'etcd_server_has_leader{instance="e1"}', values: '0x90'}
      - {series: 'etcd_server_proposals_failed_total{instance="e1"}', values: '0+60x90'}
      - {series: 'grpc_server_handled_total{instance="e1",grpc_code="Unknown"}', values: '0+60x90'}
      - {series: 'process_open_fds{instance="e1"}', values: '9x90'}
      - {series: 'process_max_fds{instance="e1"}', values: '9x90'}
      - {series: 'cairn_archive_active{instance="m1",node="a",apps_kubernetes_io_pod_index="0"}', values: '1x90'}
      - {series: 'cairn_archive_active{instance="m2",node="b",apps_kubernetes_io_pod_index="1"}', values: '0x90'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 90m, exp_samples: []}

  # Neither archive has been verified. One is two days old, and the other two hours.
  - interval: 4m
    input_series:
      - {series: 'cairn_archive_active{job="old"}', values: '1x760'}
      - {series: 'cairn_archive_verified_timestamp_seconds{job="old"}', values: '0x760'}
      - {series: 'cairn_archive_active{job="new"}', values: '_x720 1x40'}
      - {series: 'cairn_archive_verified_timestamp_seconds{job="new"}', values: '_x720 0x40'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="CairnArchiveNotVerified"})
        eval_time: 50h
        exp_samples: [{labels: '{job="old"}', value: 1}]
