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
  /** Lists the plugin. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new HttpPlugin();
  }

  /** Binds the frontend for components that run the transport without a server. */
  @Binds
  HttpFrontend bind(HttpApi api);

  /** A component without a server may provide its own settings. */
  @BindsOptionalOf
  HttpSettings settings();
}
