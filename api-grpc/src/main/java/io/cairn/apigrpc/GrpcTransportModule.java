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
  /** Lists the plugin. */
  @Provides
  @IntoSet
  static Plugin plugin(Optional<GrpcSettings> settings) {
    return new GrpcPlugin(settings);
  }

  /** Binds the transport for components that run it without a server. */
  @Binds
  @IntoMap
  @StringKey(GrpcTransport.NAME)
  Transport bind(GrpcTransport transport);

  /** A distribution may provide its own settings. */
  @BindsOptionalOf
  GrpcSettings settings();

  /** If no limit on client memory is bound, the transport creates one. */
  @BindsOptionalOf
  ClientMemory memory();

  /** A distribution may serve other HTTP requests on the same addresses. */
  @BindsOptionalOf
  HttpFrontend frontend();

  /** Without this binding, the transport does not serve TLS. */
  @BindsOptionalOf
  TlsProvider tls();

  /** Without this binding, the transport does not trace requests. */
  @BindsOptionalOf
  RequestTracer tracer();
}
