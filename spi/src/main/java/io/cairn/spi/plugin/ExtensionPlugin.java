// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Optional;

/** A plugin of the kind {@code EXTENSION}. All extensions of a server run. */
@ThreadSafe
public interface ExtensionPlugin extends Plugin {
  /** Creates the extension; empty if its options switch it off. */
  Optional<Extension> create(PluginContext context);
}
