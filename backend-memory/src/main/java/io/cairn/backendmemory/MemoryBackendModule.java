// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoMap;
import dagger.multibindings.IntoSet;
import dagger.multibindings.StringKey;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.storage.StorageBackend;

/** Adds the in-memory backend to a distribution. */
@Module
public interface MemoryBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(MemoryBackend backend);

  /** Binds the backend under its configuration name. */
  @Binds
  @IntoMap
  @StringKey(MemoryBackend.NAME)
  StorageBackend bind(MemoryBackend backend);
}
