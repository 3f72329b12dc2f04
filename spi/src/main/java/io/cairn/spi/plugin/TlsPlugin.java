// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.TlsProvider;

/** A plugin of the kind {@code TLS}. A server has at most one. */
@ThreadSafe
public interface TlsPlugin extends Plugin {
  /** Creates the provider, which reads no file yet. */
  TlsProvider create(PluginContext context);
}
