// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.util.List;

/**
 * A plugin of the kind {@code TRANSPORT}.
 *
 * <p>Several transports may offer {@link #CLIENT_URLS}; {@code --transport} selects which one is
 * started. The server also starts every other transport that has {@link #addresses}.
 */
@ThreadSafe
public interface TransportPlugin extends Plugin {
  /**
   * A transport offers this capability if it can serve etcd's API at {@code --listen-client-urls}.
   */
  String CLIENT_URLS = "client-urls";

  /**
   * The addresses configured in this plugin's options. If the list is empty, the transport is not
   * started.
   */
  default List<ListenAddress> addresses(Settings settings) {
    return List.of();
  }

  /** Creates the transport without starting it. */
  Transport create(PluginContext context);
}
