// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Offers the RocksDB backend to a distribution. */
@Module
public interface RocksDbBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(RocksDbBackend backend);
}
