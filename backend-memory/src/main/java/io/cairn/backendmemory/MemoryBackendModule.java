// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds the in-memory backend to a distribution. */
@Module
public interface MemoryBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(MemoryBackend backend);
}
