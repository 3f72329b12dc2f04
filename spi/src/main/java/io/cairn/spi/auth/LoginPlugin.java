// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import java.util.Optional;

/**
 * A plugin of the kind {@code LOGIN}. All login plugins of a server are active together. A member
 * with such a plugin serves only while authentication is enabled.
 */
@ThreadSafe
public interface LoginPlugin extends Plugin {
  /**
   * Creates the password check. Returns an empty value if this plugin's options disable the check.
   */
  Optional<PasswordCheck> create(PluginContext context);
}
