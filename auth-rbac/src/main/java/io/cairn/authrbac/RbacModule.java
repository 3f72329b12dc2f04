// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.RbacAuthenticator;
import io.cairn.authrbac.login.SecretSource;
import io.cairn.authrbac.login.SimpleTokens;
import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Adds role-based access control to a distribution. */
@Module
public interface RbacModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RbacPlugin();
  }

  /** Present in a component that builds a server. */
  @BindsOptionalOf
  PluginContext server();

  /** Provides the server's access control, or creates one for a component without a server. */
  @Provides
  @Singleton
  static RbacAccess rbac(
      Optional<PluginContext> server, IssuedTokens tokens, LoginOptions options) {
    return server.isPresent()
        ? (RbacAccess) server.get().get(AccessControl.class)
        : RbacBindings.rbac(tokens, options);
  }

  /** Provides the server's authenticator, or creates one for a component without a server. */
  @Provides
  @Singleton
  static RbacAuthenticator rbacAuthenticator(
      Optional<PluginContext> server,
      LoginOptions options,
      SimpleTokens simple,
      Optional<SecretSource> secrets,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    return server.isPresent()
        ? (RbacAuthenticator) server.get().get(Authenticator.class)
        : new RbacAuthenticator(
            options, simple, secrets, Optional.empty(), Optional.empty(), scheduler, time, log);
  }

  /** Lets other modules inject the access control. */
  @Binds
  AccessControl access(RbacAccess access);

  /** Lets other modules inject the authenticator. */
  @Binds
  Authenticator authenticator(RbacAuthenticator authenticator);

  /** Lets the replicated state pass newly issued tokens to the authenticator. */
  @Binds
  IssuedTokens issuedTokens(RbacAuthenticator authenticator);

  /** The source of secrets for a test without a server. */
  @BindsOptionalOf
  SecretSource secretSource();
}
