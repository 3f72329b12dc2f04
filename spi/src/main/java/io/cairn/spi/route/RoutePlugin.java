// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import java.util.Optional;

/** A plugin of the kind {@code ROUTE}. A server serves the routes of all such plugins. */
@ThreadSafe
public interface RoutePlugin extends Plugin {
  /** Creates the routes. Returns an empty value if this plugin's options disable them. */
  Optional<Routes> create(PluginContext context);
}
