# Alert rules for Prometheus. etcd and other programs have metrics with the same names, so rules on those metrics end
# with a match on cairn_gc_seconds_total, which every member publishes from its start.
groups:
  - name: cairn
    rules:
      - alert: CairnNoLeader
        expr: etcd_server_has_leader == 0 and on (instance) cairn_gc_seconds_total
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no leader: writes fail"
          action: Check that a majority of the members is running, and that they can reach each other.

      - alert: CairnMemberNotServing
        expr: cairn_serving == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sends its clients to other members"
          action: Check its disk and its network. Its log and the console name the cause.

      - alert: CairnMemberDown
        expr: up{job=~".*cairn.*"} == 0 or up == 0 and on (instance) last_over_time(cairn_gc_seconds_total[1d])
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          action: Start it, or replace it before another member fails.

      # Prometheus has no target for a pod without an address, so only the other members can report it.
      - alert: CairnMemberMissing
        expr: max by (cluster, namespace, job, Remote) (cairn_peer_disconnected_seconds) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "member {{ $labels.Remote }} of {{ $labels.job }} is not connected to all others"
          action: Find its name with 'etcdctl member list'. Start it, or replace it before another member fails.

      - alert: CairnLeaderChangesOften
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4 and on (instance) cairn_gc_seconds_total
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value }} changes of leader in 15 minutes"
          action: Look at the log's sync time and the round trips between members.

      - alert: CairnLogSyncSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
          and on (instance) cairn_gc_seconds_total
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value }} s to sync its log"
          action: Give the log a faster disk (--wal-dir), or move other load away from it.

      - alert: CairnDatabaseUnavailable
        expr: cairn_journal_available == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot use its PostgreSQL database: writes fail"
          action: Look for 'cannot use the database' in the member's log, which names the cause.

      - alert: CairnDatabaseSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (instance, le) (rate(cairn_journal_exchange_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value }} s to commit in PostgreSQL"
          action: Check the database's disk, its synchronous standbys, its open transactions and the network.

      - alert: CairnPeerSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (instance, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket[5m]))) > 0.15
          and on (instance) cairn_gc_seconds_total
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits {{ $value }} s for answers of member {{ $labels.To }}"
          action: Look at the network between the two, and at the load of both.

      - alert: CairnProposalsFail
        expr: rate(etcd_server_proposals_failed_total[15m]) > 0.1 and on (instance) cairn_gc_seconds_total
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} loses {{ $value }} writes per second"
          action: Look for changes of leader, and for a member that is overloaded.

      - alert: CairnRequestsFail
        expr: >-
          sum by (instance, grpc_service, grpc_method) (rate(grpc_server_handled_total{grpc_code=~"Unknown|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
          / sum by (instance, grpc_service, grpc_method) (rate(grpc_server_handled_total[5m])) > 0.05
          and on (instance) cairn_gc_seconds_total
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails {{ $value | humanizePercentage }} of {{ $labels.grpc_method }}"
          action: The member's log names the reason.

      - alert: CairnQuotaNearlyUsed
        expr: etcd_mvcc_db_total_size_in_use_in_bytes / etcd_server_quota_backend_bytes > 0.9 and on (instance) cairn_gc_seconds_total
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota; at 100 % it refuses puts"
          action: Compact, delete keys, or raise --quota-backend-bytes.

      - alert: CairnPrefixRefused
        expr: max_over_time(cairn_refused_prefix[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses puts below a prefix that fills its {{ $labels.limit }}"
          action: The log names the prefix. Stop the client that writes there, delete its keys, and compact. Writes then resume.

      - alert: CairnIndexNearlyFull
        expr: cairn_index_bytes / cairn_index_limit_bytes > 0.9
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its index memory; at 100 % the cluster refuses puts"
          action: Compact, delete keys, or give the member more memory.

      - alert: CairnClientMemoryExhausted
        expr: increase(cairn_client_memory_refusals_total[5m]) + increase(cairn_client_memory_evictions_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses requests or closes connections because its clients hold too much memory"
          action: The log names the client. Check it for leaked watchers or calls, or raise --memory-budget.

      - alert: CairnFilesRunOut
        expr: process_open_fds / process_max_fds > 0.9 and on (instance) cairn_gc_seconds_total
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors; further clients will wait"
          action: Raise the limit of open files, or close connections that are not used.

      - alert: CairnArchiveLags
        expr: cairn_archive_lag_seconds > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the archive of {{ $labels.instance }} lacks the last {{ $value | humanizeDuration }}"
          action: Look for 'cannot update the archive' in the leader's log. Otherwise a base is being uploaded, or the store is slow.

      # The list must have every label that differs between the members of a cluster.
      - alert: CairnArchiveHasNoWriter
        expr: >-
          max without (instance, pod, node, kubernetes_pod_name, kubernetes_node, statefulset_kubernetes_io_pod_name,
          apps_kubernetes_io_pod_index, controller_revision_hash) (cairn_archive_active) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "no member of {{ $labels.job }} writes the archive"
          action: Check that the cluster has a leader, and that every member has the option --archive-url.

      - alert: CairnArchiveIsNotShared
        expr: increase(cairn_archive_failures_total{activity="check"}[5m]) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not find the leader's uploads in the archive"
          action: Give all members the same bucket or shared volume in --archive-url, and check that the leader can update it.

      - alert: CairnArchiveHasGap
        expr: increase(cairn_archive_gaps_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not archive some revisions"
          action: Run 'cairnutl archive list' to see the gap, and check that later revisions are restorable.

      # A new archive has the timestamp 0, and gets two days too.
      - alert: CairnArchiveNotVerified
        expr: >-
          (time() - (cairn_archive_verified_timestamp_seconds != 0) > 2 * 86400
          or cairn_archive_verified_timestamp_seconds == 0 and on (cluster, namespace, job) cairn_archive_active offset 2d)
          and cairn_archive_active == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the archive of {{ $labels.instance }} has not been verified for two days"
          action: Run 'cairnutl archive verify' daily, with credentials that may write its result.

      - alert: CairnComparisonOverdue
        expr: time() - cairn_members_equal_timestamp_seconds > 12 * 3600
        for: 12h
        labels:
          severity: warning
        annotations:
          summary: "the data of {{ $labels.instance }} has not been found equal to that of all other members for over 12 hours"
          action: Check that all members run the same release, and read the leader's log. For a very large store, lower --compact-hash-check-time.

      - alert: CairnRivalCluster
        expr: cairn_rival_members > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has found a second cluster that has split from its own"
          action: Its log has the URLs. Stop the cluster whose data you do not keep.

      - alert: CairnRepeatedRepairs
        expr: sum without (kind) (cairn_repairs_last_day) > 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has repaired itself {{ $value }} times in 24 hours"
          action: Read repairs/HISTORY in its data directory, and check its disk and memory.

      - alert: CairnRepairDoesNotFinish
        expr: cairn_repair_in_progress == 1
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has not finished its {{ $labels.kind }} in 30 minutes"
          action: Read its log, which says what the member waits for and what you have to decide.

      - alert: CairnCertificateExpires
        expr: cairn_tls_certificate_days_left < 14
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "a certificate of {{ $labels.instance }} ({{ $labels.role }}) expires in {{ $value }} days"
          action: Replace the file of the certificate and that of its key; the member loads them by itself.
