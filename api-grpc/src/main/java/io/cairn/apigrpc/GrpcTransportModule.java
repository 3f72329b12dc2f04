// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoMap;
import dagger.multibindings.IntoSet;
import dagger.multibindings.StringKey;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import java.util.Optional;

/** Provides etcd's gRPC API to a distribution. */
@Module
public interface GrpcTransportModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin(Optional<GrpcSettings> settings) {
    return new GrpcPlugin(settings);
  }

  /** Binds the transport for Dagger components that use it without a full server. */
  @Binds
  @IntoMap
  @StringKey(GrpcTransport.NAME)
  Transport bind(GrpcTransport transport);

  /** A distribution may provide its own settings. */
  @BindsOptionalOf
  GrpcSettings settings();

  /**
   * Declares an optional limit on client memory. Without this binding, the transport creates its
   * own limit.
   */
  @BindsOptionalOf
  ClientMemory memory();

  /** Declares an optional frontend, which serves non-gRPC requests on the gRPC addresses. */
  @BindsOptionalOf
  HttpFrontend frontend();

  /** Without this binding, the transport does not serve TLS. */
  @BindsOptionalOf
  TlsProvider tls();

  /** Without this binding, the transport does not trace requests. */
  @BindsOptionalOf
  RequestTracer tracer();
}
