// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.spi.plugin.Plugin;

/**
 * Serves HTTP alongside gRPC. A component must list this module together with the gRPC transport's
 * module.
 */
@Module
public interface HttpApiModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new HttpPlugin();
  }

  /** Binds the frontend for Dagger components that use the transport without a full server. */
  @Binds
  HttpFrontend bind(HttpApi api);

  /**
   * Declares an optional binding for the settings. A Dagger component that runs without a full
   * server can use it to supply its own settings.
   */
  @BindsOptionalOf
  HttpSettings settings();
}
