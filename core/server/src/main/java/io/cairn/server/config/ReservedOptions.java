// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.util.List;

/**
 * The options that Cairn had in release R3, when plugins could first declare their own. A plugin
 * may have been written before any other option of Cairn, and therefore keeps such a name. This
 * list never changes.
 */
final class ReservedOptions {
  private static final String NAMES =
      """
      advertise-client-urls archive-key-file archive-retention archive-s3-addressing
      archive-s3-ca-file archive-s3-credentials-file archive-s3-endpoint archive-s3-region
      archive-url audit-log audit-log-max-files audit-log-max-size audit-log-reads audit-log-writes
      auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-rejoin
      auto-repair auto-tls backend backend-batch-interval backend-batch-limit
      backend-bbolt-freelist-type bcrypt-cost bootstrap-defrag-threshold-megabytes cert-file
      cipher-suites client-cert-allowed-cn client-cert-allowed-hostname client-cert-auth
      client-cert-file client-crl-file client-key-file compact-hash-check-time
      compaction-batch-limit compaction-sleep-interval config-file consensus corrupt-check-time cors
      data-dir discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
      discovery-fallback discovery-insecure-skip-tls-verify discovery-insecure-transport
      discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
      discovery-request-timeout discovery-srv discovery-srv-name discovery-token discovery-user
      distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
      distributed-tracing-service-name downgrade-check-time election-timeout enable-console
      enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof feature-gates
      force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout
      heartbeat-interval host-whitelist index-memory-limit initial-advertise-peer-urls
      initial-cluster initial-cluster-state initial-cluster-token initial-election-tick-advance
      key-file key-password-file learner-serves-reads listen-client-http-urls listen-client-urls
      listen-metrics-urls listen-peer-urls log-format log-level log-outputs log-rotation-config-json
      logger max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops
      max-wals memory-budget memory-mlock metrics name oidc-ca-file oidc-client-id oidc-issuer-url
      oidc-keys oidc-roles-claim oidc-roles-prefix oidc-username-claim oidc-username-prefix
      peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file
      peer-client-cert-auth peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
      peer-key-password-file peer-skip-client-san-verification peer-trusted-ca-file plugins-dir
      postgres-allow-async-standbys postgres-password-file postgres-schema postgres-url pre-vote
      quota-backend-bytes raft-read-timeout raft-write-timeout repair-limit scrub-period
      self-signed-cert-validity snapshot-catchup-entries snapshot-count socket-reuse-address
      socket-reuse-port strict-reconfig-check tls-max-version tls-min-version transport
      trusted-ca-file unsafe-no-fsync v2-deprecation version wal-dir warning-apply-duration
      warning-unary-request-duration watch-progress-notify-interval
      """;

  private ReservedOptions() {}

  static boolean contains(String name) {
    return List.of(NAMES.split("\\s")).contains(name);
  }
}
