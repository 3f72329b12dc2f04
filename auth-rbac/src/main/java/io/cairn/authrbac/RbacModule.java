// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;

/** Adds role-based access control to a distribution. */
@Module
public interface RbacModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RbacPlugin();
  }

  /** Lets the distribution's own modules inject the access control. */
  @Provides
  static AccessControl access(PluginContext context) {
    return context.get(AccessControl.class);
  }

  /** Lets the distribution's own modules inject the authenticator. */
  @Provides
  static Authenticator authenticator(PluginContext context) {
    return context.get(Authenticator.class);
  }
}
