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

/** TLS between members, loaded when the first connection or address needs it. */
@ThreadSafe
final class PeerTls {
  private final TlsProvider provider;

  // Written once, or twice with equivalent values if two threads race. The loop reads it.
  private volatile @Nullable TlsEngines outgoing;

  // Written before the first connection, read by the loop; null if certificates must match the host
  // of each URL.
  private volatile @Nullable String expectedName;

  PeerTls(TlsProvider provider) {
    this.provider = provider;
  }

  /** The handler that precedes gRPC on {@code addresses}. May read files. */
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

  /** The name for which the certificate of the member at {@code url} must be valid. */
  String nameOf(PeerUrl url) {
    String expected = expectedName;
    return expected == null ? url.host() : expected;
  }

  /** Engines for outgoing connections. May read files at the first call. */
  TlsEngines outgoing() throws IOException {
    TlsEngines known = outgoing;
    if (known == null) {
      known = provider.open(Role.PEER_CONNECTION);
      outgoing = known;
    }
    return known;
  }
}
