// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.discovery;

import io.cairn.distribution.config.ServerConfig.Discovery;
import io.cairn.distribution.config.ServerConfig.Origin;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.tls.TlsProvider;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the configured discovery method.
 *
 * @param network checks the certificates of members that were found in DNS
 * @param tls secures the connections to a discovery registry
 * @param stopRequested cancels the wait for other members
 */
public record FounderDiscovery(
    MemberNetwork network, TlsProvider tls, CompletableFuture<?> stopRequested, EventLog log) {

  /**
   * Finds the founders of the cluster that member {@code name} belongs to. This may block until all
   * founders are known.
   */
  public DiscoveredOrigin find(String name, Origin origin) throws DiscoveryException {
    return switch (origin.discovery()) {
      case Discovery.None _ -> new DiscoveredOrigin(name, origin);
      case Discovery.Dns dns -> {
        // A forged DNS record could point to an unrelated host with a valid certificate. Therefore
        // require peer certificates to be valid for the discovery domain. As in etcd, skip this
        // check if the operator has configured a CA, which is trusted to issue certificates only to
        // members.
        if (!tls.hasPeerCas()) {
          network.expectCertificatesFor(SearchList.withoutRoot(dns.domain()));
        }
        yield SrvDiscovery.ofSystem()
            .find(name, origin, dns, new PeerUrlMatch(PeerUrlMatch.Resolver.SYSTEM));
      }
      case Discovery.Registry registry -> {
        try (RegistryDiscovery discovery =
            new RegistryDiscovery(registry, tls, stopRequested, log)) {
          yield discovery.find(name, origin);
        }
      }
    };
  }
}
