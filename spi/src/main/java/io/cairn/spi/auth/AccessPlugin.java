// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;

/**
 * A plugin of the kind {@code AUTH}. A server has at most one such plugin. If it has none,
 * everything is permitted.
 */
@ThreadSafe
public interface AccessPlugin extends Plugin {
  /** The plugin's two components: one checks permissions, and the other authenticates callers. */
  record Parts(AccessControl control, Authenticator authenticator) {}

  /**
   * Creates the access control and the authenticator. The context offers the {@link PasswordCheck}
   * of each login plugin.
   */
  Parts create(PluginContext context);
}
