// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.member.InitialCluster;
import io.cairn.server.discovery.Discovery;
import io.cairn.server.process.LogOptions;
import io.cairn.server.process.MemoryOptions;
import java.util.concurrent.TimeUnit;

/** Fills the larger records of {@link ServerConfig} from the settings. */
final class ConfigViews {
  private ConfigViews() {}

  static ServerConfig.Listen listen(ServerConfig config) {
    return new ServerConfig.Listen(
        UrlList.parse(ClientOptions.LISTEN, config.values()),
        config.get(ClientOptions.ADDRESSES),
        config.get(ClientOptions.ADVERTISED_URLS),
        config.get(ClusterOptions.PEER_ADDRESSES),
        config.get(ClientOptions.TRANSPORT));
  }

  static ServerConfig.Cluster cluster(ServerConfig config) {
    InitialCluster origin = config.get(ClusterOptions.ORIGIN);
    return new ServerConfig.Cluster(
        new ServerConfig.Origin(
            origin.initial(),
            origin.joins(),
            origin.token(),
            origin.advertisedPeerUrls(),
            discovery(config.get(ClusterOptions.DISCOVERY))),
        config.get(ClusterOptions.HEARTBEAT_MILLIS),
        config.get(ClusterOptions.ELECTION_MILLIS),
        config.get(ClusterOptions.PRE_VOTE),
        config.get(ClusterOptions.STRICT_RECONFIG),
        Math.clamp(config.get(ClusterOptions.MAX_LEARNERS), Integer.MIN_VALUE, Integer.MAX_VALUE),
        config.get(RepairOptions.FORCE_NEW_CLUSTER),
        config.get(FeatureGates.LEASE_CHECKPOINT),
        config.get(FeatureGates.COMPACT_HASH_CHECK),
        config.get(FeatureGates.SET_MEMBER_LOCAL_ADDR),
        config.get(ClusterOptions.TICK_ADVANCE),
        config.get(FeatureGates.INITIAL_CORRUPT_CHECK),
        config.get(HistoryOptions.COMPARISONS));
  }

  static ServerConfig.Limits limits(ServerConfig config) {
    return new ServerConfig.Limits(
        config.get(MemberOptions.QUOTA),
        config.get(MemoryOptions.INDEX_LIMIT),
        config.get(ClientOptions.MAX_TXN_OPS),
        TimeUnit.MILLISECONDS.toNanos(config.get(ClientOptions.PROGRESS_MILLIS)),
        config.get(HistoryOptions.COMPACTION),
        config.get(LogOptions.WARNINGS));
  }

  private static ServerConfig.Discovery discovery(Discovery discovery) {
    return switch (discovery) {
      case Discovery.None _ -> new ServerConfig.Discovery.None();
      case Discovery.Dns dns -> new ServerConfig.Discovery.Dns(dns.domain(), dns.suffix());
      case Discovery.Registry registry ->
          new ServerConfig.Discovery.Registry(
              registry.token(),
              registry.endpoints(),
              registry.dialNanos(),
              registry.requestNanos(),
              registry.pingNanos(),
              registry.silenceNanos(),
              new ServerConfig.RegistrySecurity(
                  registry.security().always(), registry.security().files()),
              registry
                  .user()
                  .map(user -> new ServerConfig.RegistryUser(user.name(), user.password())));
    };
  }
}
