// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.util.List;
import java.util.Optional;

/**
 * One of Cairn's own plugins, which this distribution may lack.
 *
 * @param artifact its Maven artifact in the group {@code io.cairn}
 * @param options a regular expression that matches the names of its options
 */
public record StandardPlugin(String name, Kind kind, String artifact, String options) {
  /** The plugins of the default distribution, sorted by name. */
  public static final List<StandardPlugin> ALL =
      List.of(
          new StandardPlugin("drop-ins", Kind.EXTENSION, "cairn-server", "plugins-dir"),
          new StandardPlugin("grpc", Kind.TRANSPORT, "cairn-api-grpc", ""),
          new StandardPlugin("grpc-java", Kind.TRANSPORT, "cairn-api-grpc", ""),
          new StandardPlugin(
              "http",
              Kind.EXTENSION,
              "cairn-api-http",
              "listen-(client-http|metrics)-urls|enable-(grpc-gateway|console)|cors|host-whitelist"),
          new StandardPlugin("lmdb", Kind.STORAGE, "cairn-backend-lmdb", ""),
          new StandardPlugin("memory", Kind.STORAGE, "cairn-backend-memory", ""),
          new StandardPlugin("peer-grpc", Kind.NETWORK, "cairn-network-grpc", ""),
          new StandardPlugin("postgres", Kind.CONSENSUS, "cairn-consensus-postgres", "postgres-.+"),
          new StandardPlugin("raft", Kind.CONSENSUS, "cairn-consensus-raft", ""),
          new StandardPlugin(
              "rate-limit", Kind.INTERCEPTOR, "cairn-interceptor-rate-limit", "rate-limit.*"),
          new StandardPlugin("rbac", Kind.AUTH, "cairn-auth-rbac", "(auth|oidc)-.+|bcrypt-cost"),
          new StandardPlugin("rocksdb", Kind.STORAGE, "cairn-backend-rocksdb", ""),
          new StandardPlugin("s3", Kind.ARCHIVE, "cairn-archive-s3", "archive-s3-.+"),
          new StandardPlugin("sqlite", Kind.STORAGE, "cairn-backend-sqlite", ""),
          new StandardPlugin(
              "tls",
              Kind.TLS,
              "cairn-tls",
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
}
