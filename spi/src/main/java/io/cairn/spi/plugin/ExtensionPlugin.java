// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Optional;

/** A plugin of the kind {@code EXTENSION}. A server runs all of its extensions. */
@ThreadSafe
public interface ExtensionPlugin extends Plugin {
  /**
   * Creates the extension. Returns an empty value if this plugin's options disable the extension.
   *
   * <p>Look up other extensions before acquiring resources. If {@link PluginContext#get} fails
   * because its extension is still being created, the server calls this method again later.
   */
  Optional<Extension> create(PluginContext context);
}
