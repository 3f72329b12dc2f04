// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds etcd's gRPC API to a distribution. */
@Module
public interface GrpcTransportModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new GrpcPlugin();
  }
}
