// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Provides the transport {@code grpc-java} to a distribution. */
@Module
public interface GrpcJavaTransportModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new GrpcJavaPlugin();
  }
}
