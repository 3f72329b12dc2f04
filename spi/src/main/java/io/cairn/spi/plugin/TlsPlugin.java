// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.TlsProvider;

/** A plugin of the kind {@code TLS}. A server has at most one. */
@ThreadSafe
public interface TlsPlugin extends Plugin {
  /**
   * Creates the provider without reading any file. {@code cairnutl} also calls this method, to
   * reach a remote archive. In that case {@code context} offers only default settings, a log, a
   * clock and a scheduler.
   */
  TlsProvider create(PluginContext context);
}
