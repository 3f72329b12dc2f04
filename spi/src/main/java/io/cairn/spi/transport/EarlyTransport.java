// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A transport that responds to health probes and metrics scrapes while the member starts. The
 * transport starts in two steps: {@link #listen} and then {@link #serve}.
 */
@ThreadSafe
public interface EarlyTransport extends SecureTransport {
  /**
   * Binds the addresses. Clients of the store wait until {@link #serve} is called.
   *
   * @return the addresses bound, as for {@link #startSecured}
   */
  List<InetSocketAddress> listen(List<ListenAddress> addresses, TransportOptions options)
      throws IOException;

  /** Serves {@code store} on the addresses that {@link #listen} has bound. */
  void serve(StoreService store);
}
