// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Offers the LMDB backend to a distribution. */
@Module
public interface LmdbBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(LmdbBackend backend);
}
