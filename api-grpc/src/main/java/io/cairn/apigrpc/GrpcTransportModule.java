// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.multibindings.IntoMap;
import dagger.multibindings.StringKey;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;

/** Provides etcd's gRPC API to a distribution. */
@Module
public interface GrpcTransportModule {

  /** Registers the transport under its configuration name. */
  @Binds
  @IntoMap
  @StringKey(GrpcTransport.NAME)
  Transport bind(GrpcTransport transport);

  /** A distribution may provide its own settings. */
  @BindsOptionalOf
  GrpcSettings settings();

  /** Without this binding, the transport creates its own limit. */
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
