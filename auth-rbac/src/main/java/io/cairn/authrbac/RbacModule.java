// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds role-based access control to a distribution. */
@Module
public interface RbacModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RbacPlugin();
  }
}
