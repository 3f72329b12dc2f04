// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.server.plugins.DropIns;
import io.cairn.spi.plugin.Plugin;

/** Lets operators add plugins as jars. Without this module, the plugins are fixed at build time. */
@Module
public interface DropInModule {
  /** Adds the drop-in plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin dropIns() {
    return new DropIns();
  }
}
