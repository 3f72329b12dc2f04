// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.distribution.config.ServerConfig;

/**
 * Lets operators add storage backends as jars. Without this module, the backends are fixed at build
 * time.
 */
@Module
public interface DropInModule {
  /** Loads drop-ins from the configured directory. */
  @Provides
  @IntoSet
  static PluginLoader dropIns(ServerConfig config) {
    return new PluginLoader(config.pluginsDir());
  }
}
