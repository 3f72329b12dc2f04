// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.distribution.config.ServerConfig.Discovery;
import io.cairn.distribution.config.ServerConfig.Origin;
import io.cairn.distribution.discovery.DiscoveredOrigin;
import io.cairn.distribution.discovery.DiscoveryException;
import io.cairn.distribution.discovery.FounderDiscovery;
import io.cairn.distribution.discovery.PeerUrlMatch;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Determines the founding members of a cluster, from the configuration or by the configured
 * discovery method.
 *
 * @param name the member's name
 * @param origin the configured origin
 * @param network sends requests to other members
 * @param tls secures the connections to a discovery registry
 * @param stopRequested cancels the wait for other members
 */
record InitialClusterResolver(
    String name,
    Origin origin,
    MemberNetwork network,
    TlsProvider tls,
    CompletableFuture<?> stopRequested,
    EventLog log) {

  /**
   * Bootstraps a member that has no identity yet. The call may block until the other founding
   * members have been discovered.
   */
  Bootstrap begin(Disk disk) throws StartException, IOException {
    DiscoveredOrigin found;
    try {
      found = new FounderDiscovery(network, tls, stopRequested, log).find(name, origin);
    } catch (DiscoveryException e) {
      StartException failure = new StartException(String.valueOf(e.getMessage()), e.hints());
      failure.initCause(e);
      throw failure;
    }
    if (!(origin.discovery() instanceof Discovery.None)) {
      found.write(disk);
    }
    return bootstrap(found);
  }

  /** Bootstraps a member that has an identity, without repeating discovery. */
  Bootstrap known(Disk disk) throws IOException {
    return bootstrap(
        DiscoveredOrigin.read(disk, origin).orElseGet(() -> new DiscoveredOrigin(name, origin)));
  }

  private Bootstrap bootstrap(DiscoveredOrigin found) {
    return new Bootstrap(found.self(), found.origin(), network::ask, PeerUrlMatch.Resolver.SYSTEM);
  }
}
