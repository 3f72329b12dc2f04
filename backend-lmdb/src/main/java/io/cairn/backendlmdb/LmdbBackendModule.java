// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoMap;
import dagger.multibindings.IntoSet;
import dagger.multibindings.StringKey;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.storage.StorageBackend;

/** Offers the LMDB backend to a distribution. */
@Module
public interface LmdbBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(LmdbBackend backend);

  /** Binds the backend under its configuration name. */
  @Binds
  @IntoMap
  @StringKey(LmdbBackend.NAME)
  StorageBackend bind(LmdbBackend backend);
}
