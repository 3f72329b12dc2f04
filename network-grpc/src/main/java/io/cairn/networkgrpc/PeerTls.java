// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.grpctls.TlsGate;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tls.TlsProvider.Role;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration for peer connections. It is loaded when a connection or listen address
 * first needs it.
 */
@ThreadSafe
final class PeerTls {
  private final TlsProvider provider;

  // The event loop reads this field. It is normally written once; if two threads race, both write
  // equivalent values.
  private volatile @Nullable TlsEngines outgoing;

  // The name that peer certificates must match, or null to use the host in each URL. It is written
  // before the first connection and read by the loop.
  private volatile @Nullable String expectedName;

  PeerTls(TlsProvider provider) {
    this.provider = provider;
  }

  /**
   * Creates the TLS gate that handles connections to {@code addresses} before gRPC does. This may
   * read files.
   */
  TlsGate gate(List<ListenAddress> addresses, EventLog log) throws IOException {
    if (addresses.stream().noneMatch(each -> each.security().offersTls())) {
      return new TlsGate("peer", null, log);
    }
    var _ = outgoing(); // Peers probably use TLS too, so load it now, off the loop.
    return new TlsGate("peer", provider.open(Role.PEER_LISTENER), log);
  }

  /**
   * Requires the certificates of other members to be valid for {@code name}, regardless of the
   * hosts in their URLs.
   */
  void expect(String name) {
    expectedName = name;
  }

  /** Whether a client's certificate is valid at the peer port. */
  boolean admitsClients() {
    return provider.admitsClientsAsPeers();
  }

  /**
   * Returns the host name that the certificate must match when this member connects to {@code url}.
   */
  String nameOf(PeerUrl url) {
    String expected = expectedName;
    return expected == null ? url.host() : expected;
  }

  /** Returns the TLS engines for outgoing connections. The first call may read files. */
  TlsEngines outgoing() throws IOException {
    TlsEngines known = outgoing;
    if (known == null) {
      known = provider.open(Role.PEER_CONNECTION);
      outgoing = known;
    }
    return known;
  }
}
