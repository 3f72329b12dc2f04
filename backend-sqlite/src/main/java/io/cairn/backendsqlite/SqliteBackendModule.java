// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Offers the SQLite backend to a distribution. */
@Module
public interface SqliteBackendModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Binds
  @IntoSet
  Plugin plugin(SqliteBackend backend);
}
