// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Serves a store to clients (T1-T4).
 *
 * <p><b>Threads.</b> Lifecycle methods are called by one thread, in order. <b>Blocking.</b> All may
 * block. <b>Failure.</b> {@link IOException} naming the address.
 */
@ThreadSafe
public interface Transport {
  /** Describes this transport. */
  PluginDescriptor descriptor();

  /**
   * Binds {@code addresses} and serves {@code store} on them (T2).
   *
   * @return the bound addresses, in the same order. Port 0 is replaced by the port that was
   *     assigned
   */
  List<InetSocketAddress> start(
      StoreService store, List<InetSocketAddress> addresses, TransportOptions options)
      throws IOException;

  /** The error text that this transport sends for a refusal. The audit log records this text. */
  default String errorText(StoreException refusal) {
    return refusal.reason().getClass().getSimpleName();
  }

  /** Stops accepting calls, and waits up to {@code timeoutMillis} for the calls in flight (T3). */
  void drain(long timeoutMillis);

  /**
   * Cancels every call and releases the addresses (T3). Does nothing if the transport was not
   * started.
   */
  void stop();
}
