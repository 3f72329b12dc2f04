// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.TlsProvider;

/** A plugin of the kind {@code TLS}. A server has at most one. */
@ThreadSafe
public interface TlsPlugin extends Plugin {
  /**
   * Creates the provider without reading any file. {@code cairnutl} also creates one to reach a
   * remote archive; its context offers only default settings, log, clock and scheduler.
   */
  TlsProvider create(PluginContext context);
}
