// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.util.List;
import java.util.Optional;

/**
 * One of Cairn's own plugins, which this distribution may lack.
 *
 * @param artifact its Maven artifact in the group {@code io.cairn}
 * @param module the class of its Dagger module
 * @param options a regular expression that matches the names of its options
 */
public record StandardPlugin(
    String name, Kind kind, String artifact, String module, String options) {
  /** The plugins of the default distribution, sorted by name. */
  public static final List<StandardPlugin> ALL =
      List.of(
          new StandardPlugin(
              "drop-ins",
              Kind.EXTENSION,
              "cairn-server",
              "io.cairn.distribution.DropInModule",
              "plugins-dir"),
          new StandardPlugin(
              "grpc", Kind.TRANSPORT, "cairn-api-grpc", "io.cairn.apigrpc.GrpcTransportModule", ""),
          new StandardPlugin(
              "grpc-java",
              Kind.TRANSPORT,
              "cairn-api-grpc",
              "io.cairn.apigrpc.GrpcJavaTransportModule",
              ""),
          new StandardPlugin(
              "http",
              Kind.EXTENSION,
              "cairn-api-http",
              "io.cairn.apihttp.HttpApiModule",
              "listen-(client-http|metrics)-urls|enable-(grpc-gateway|console)|cors|host-whitelist"),
          new StandardPlugin(
              "lmdb",
              Kind.STORAGE,
              "cairn-backend-lmdb",
              "io.cairn.backendlmdb.LmdbBackendModule",
              ""),
          new StandardPlugin(
              "memory",
              Kind.STORAGE,
              "cairn-backend-memory",
              "io.cairn.backendmemory.MemoryBackendModule",
              ""),
          new StandardPlugin(
              "peer-grpc",
              Kind.NETWORK,
              "cairn-network-grpc",
              "io.cairn.networkgrpc.GrpcPeerNetworkModule",
              ""),
          new StandardPlugin(
              "postgres",
              Kind.CONSENSUS,
              "cairn-consensus-postgres",
              "io.cairn.consensuspostgres.PostgresConsensusModule",
              "postgres-.+"),
          new StandardPlugin(
              "raft",
              Kind.CONSENSUS,
              "cairn-consensus-raft",
              "io.cairn.consensusraft.runtime.RaftConsensusModule",
              ""),
          new StandardPlugin(
              "rate-limit",
              Kind.INTERCEPTOR,
              "cairn-interceptor-rate-limit",
              "io.cairn.interceptorratelimit.RateLimitModule",
              "rate-limit.*"),
          new StandardPlugin(
              "rbac",
              Kind.AUTH,
              "cairn-auth-rbac",
              "io.cairn.authrbac.RbacModule",
              "(auth|oidc)-.+|bcrypt-cost"),
          new StandardPlugin(
              "rocksdb",
              Kind.STORAGE,
              "cairn-backend-rocksdb",
              "io.cairn.backendrocksdb.RocksDbBackendModule",
              ""),
          new StandardPlugin(
              "s3",
              Kind.ARCHIVE,
              "cairn-archive-s3",
              "io.cairn.archives3.S3ArchiveModule",
              "archive-s3-.+"),
          new StandardPlugin(
              "sqlite",
              Kind.STORAGE,
              "cairn-backend-sqlite",
              "io.cairn.backendsqlite.SqliteBackendModule",
              ""),
          new StandardPlugin(
              "tls",
              Kind.TLS,
              "cairn-tls",
              "io.cairn.tls.TlsModule",
              "(peer-)?(client-)?(cert|crl|key|trusted-ca)-.+|(peer-)?auto-tls|tls-.+|cipher-suites"
                  + "|peer-skip-client-san-verification|self-signed-cert-validity"));

  /** Returns the plugin to which an option of this name would belong. */
  public static Optional<StandardPlugin> findOwner(String option) {
    return ALL.stream()
        .filter(each -> !option.isEmpty() && option.matches(each.options))
        .findFirst();
  }

  public static Optional<StandardPlugin> find(String name) {
    return ALL.stream().filter(each -> each.name.equals(name)).findFirst();
  }

  public static List<String> names() {
    return ALL.stream().map(StandardPlugin::name).toList();
  }

  /** The name of its Dagger module, without the package. */
  public String moduleName() {
    return module.substring(module.lastIndexOf('.') + 1);
  }
}
