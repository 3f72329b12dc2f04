// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A transport that can serve clients over TLS. Its descriptor lists the capability {@link #TLS}.
 */
@ThreadSafe
public interface SecureTransport extends Transport {
  /** The capability that a transport offers if it supports TLS. */
  String TLS = "tls";

  /**
   * Binds {@code addresses} and serves {@code store} on them (T2), each with its own TLS setting.
   *
   * @return the addresses bound, with the actual port where 0 was requested, in the same order
   * @throws IOException naming the address that cannot be bound, or the file that TLS cannot use
   */
  List<InetSocketAddress> startSecured(
      StoreService store, List<ListenAddress> addresses, TransportOptions options)
      throws IOException;
}
