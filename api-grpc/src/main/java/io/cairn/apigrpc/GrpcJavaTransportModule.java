// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Provides the transport {@code grpc-java} to a distribution. */
@Module
public interface GrpcJavaTransportModule {
  /** Lists the plugin. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new GrpcJavaPlugin();
  }
}
