// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Serves HTTP alongside gRPC. A distribution also needs a gRPC transport. */
@Module
public interface HttpApiModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new HttpPlugin();
  }
}
