// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.archive;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import java.net.URI;

/**
 * A plugin of the kind {@code ARCHIVE}. The plugin's name is the URL scheme that it handles. The
 * scheme in {@code --archive-url} selects the plugin.
 */
@ThreadSafe
public interface ArchivePlugin extends Plugin {
  /**
   * Creates the store at {@code url} without contacting it, because a member must be able to start
   * while its archive is unavailable. In {@code cairnutl}, the context offers only settings, log,
   * clock and TLS provider.
   *
   * @param url the location of the store, without a user, query or fragment
   * @throws IllegalArgumentException with a message for the operator if the URL or an option is
   *     invalid
   */
  ObjectStore open(URI url, PluginContext context);
}
