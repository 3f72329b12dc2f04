// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds the gRPC peer network to a distribution. */
@Module
public interface GrpcPeerNetworkModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new GrpcNetworkPlugin();
  }
}
