// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.Reusable;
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
import jakarta.inject.Provider;
import java.util.Optional;

/**
 * Adds role-based access control to a distribution.
 *
 * <p>The bindings other than {@link #plugin} serve the deprecated wiring. They need no scope and
 * their inputs are optional, because a component may bind nothing but a {@link PluginContext}.
 */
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

  @BindsOptionalOf
  Scheduler scheduler();

  @BindsOptionalOf
  TimeSource time();

  @BindsOptionalOf
  EventLog log();

  /** Provides the tokens of a component without a server. */
  @Provides
  @Reusable
  static SimpleTokens tokens(
      LoginOptions options, Optional<TimeSource> time, Optional<SecretSource> secrets) {
    return new SimpleTokens(options, require(time, "TimeSource"), secrets);
  }

  /** Provides the server's access control, or creates one for a component without a server. */
  @Provides
  @Reusable
  static RbacAccess rbac(
      Optional<PluginContext> server, IssuedTokens tokens, LoginOptions options) {
    return server.isPresent()
        ? (RbacAccess) server.get().get(AccessControl.class)
        : RbacBindings.rbac(tokens, options);
  }

  /** Provides the server's authenticator, or creates one for a component without a server. */
  @Provides
  @Reusable
  static RbacAuthenticator rbacAuthenticator(
      Optional<PluginContext> server,
      LoginOptions options,
      SimpleTokens simple,
      Optional<SecretSource> secrets,
      Optional<Scheduler> scheduler,
      Optional<TimeSource> time,
      Optional<EventLog> log) {
    return server.isPresent()
        ? (RbacAuthenticator) server.get().get(Authenticator.class)
        : new RbacAuthenticator(
            options,
            simple,
            secrets,
            Optional.empty(),
            Optional.empty(),
            require(scheduler, "Scheduler"),
            require(time, "TimeSource"),
            require(log, "EventLog"));
  }

  /** Lets other modules inject the access control. */
  @Provides
  static AccessControl access(Optional<PluginContext> server, Provider<RbacAccess> own) {
    return server.isPresent() ? server.get().get(AccessControl.class) : own.get();
  }

  /** Lets other modules inject the authenticator. */
  @Provides
  static Authenticator authenticator(
      Optional<PluginContext> server, Provider<RbacAuthenticator> own) {
    return server.isPresent() ? server.get().get(Authenticator.class) : own.get();
  }

  /** Lets the replicated state pass newly issued tokens to the authenticator. */
  @Binds
  IssuedTokens issuedTokens(RbacAuthenticator authenticator);

  /** The source of secrets for a test without a server. */
  @BindsOptionalOf
  SecretSource secretSource();

  private static <T> T require(Optional<T> bound, String type) {
    return bound.orElseThrow(() -> new IllegalStateException("the component binds no " + type));
  }
}
