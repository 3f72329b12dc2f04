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

/** Offers etcd's gRPC API to a distribution. */
@Module
public interface GrpcTransportModule {

  /** Under its configuration name. */
  @Binds
  @IntoMap
  @StringKey(GrpcTransport.NAME)
  Transport bind(GrpcTransport transport);

  /** A distribution may choose settings of its own. */
  @BindsOptionalOf
  GrpcSettings settings();

  /** Without it, the transport has a limit of its own. */
  @BindsOptionalOf
  ClientMemory memory();

  /** A distribution may serve other HTTP requests on the same addresses. */
  @BindsOptionalOf
  HttpFrontend frontend();

  /** A distribution without it serves no TLS. */
  @BindsOptionalOf
  TlsProvider tls();

  /** A distribution without it traces no requests. */
  @BindsOptionalOf
  RequestTracer tracer();
}
