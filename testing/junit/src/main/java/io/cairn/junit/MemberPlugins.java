// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransport;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.apihttp.HttpApiModule;
import io.cairn.authrbac.RbacBindings;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricRegistry;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

/** The plugins of a member. The API and access control are the same as in a server. */
@Singleton
@Component(modules = {GrpcTransportModule.class, HttpApiModule.class, RbacBindings.class})
interface MemberPlugins {
  AccessControl access();

  Authenticator authenticator();

  HttpFrontend http();

  /** Provides the gRPC transport lazily. No port is opened until the transport is started. */
  Provider<GrpcTransport> transport();

  /** Creates the component for one run of a member. */
  @Component.Factory
  interface Factory {
    /** Creates a component that uses the member's own clock and lanes. */
    MemberPlugins create(
        @BindsInstance Scheduler scheduler,
        @BindsInstance TimeSource time,
        @BindsInstance EventLog log,
        @BindsInstance LoginOptions logins,
        @BindsInstance GrpcSettings settings,
        @BindsInstance MetricRegistry metrics);
  }
}
