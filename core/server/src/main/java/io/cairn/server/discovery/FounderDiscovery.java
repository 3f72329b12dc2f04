// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import io.cairn.member.InitialCluster;
import io.cairn.member.Naming;
import io.cairn.member.PeerUrlMatch;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.tls.TlsProvider;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the configured discovery method.
 *
 * @param network checks the certificates of members that were found in DNS
 * @param tls secures the connections to a discovery registry
 * @param stopRequested cancels the wait for other members
 */
public record FounderDiscovery(
    InitialCluster configured,
    Discovery method,
    MemberNetwork network,
    TlsProvider tls,
    CompletableFuture<?> stopRequested,
    EventLog log)
    implements Naming {
  /** Uses the system's resolver, and no discovery. */
  public static final Naming DNS = host -> InetAddress.getByName(host).getHostAddress();

  @Override
  public String resolve(String host) throws UnknownHostException {
    return DNS.resolve(host);
  }

  @Override
  public Optional<InitialCluster> discover() {
    return switch (method) {
      case Discovery.None _ -> Optional.empty();
      case Discovery.Dns dns -> {
        // A forged DNS record could point to an unrelated host with a valid certificate. Therefore
        // require peer certificates to be valid for the discovery domain. As in etcd, skip this
        // check if the operator has configured a CA, which is trusted to issue certificates only to
        // members.
        if (!tls.hasPeerCas()) {
          network.expectCertificatesFor(SearchList.withoutRoot(dns.domain()));
        }
        yield Optional.of(SrvDiscovery.ofSystem().find(configured, dns, new PeerUrlMatch(DNS)));
      }
      case Discovery.Registry registry -> {
        try (RegistryDiscovery discovery =
            new RegistryDiscovery(registry, tls, stopRequested, log)) {
          yield Optional.of(discovery.find(configured));
        }
      }
    };
  }
}
