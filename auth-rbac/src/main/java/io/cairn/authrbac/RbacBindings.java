// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.PluginLogins;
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
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * The Dagger module for access control. A Dagger component that includes this module must provide
 * {@link LoginOptions} and the environment.
 */
@Module
public interface RbacBindings {
  /**
   * Provides the access control. Users, roles and permissions may use up to a sixth of the heap.
   */
  @Provides
  @Singleton
  static RbacAccess rbac(IssuedTokens tokens, LoginOptions options) {
    return new RbacAccess(tokens, options.heapBytes() / 6);
  }

  /** Provides the authenticator with the optional parts that this module declares. */
  @Provides
  @Singleton
  static RbacAuthenticator rbacAuthenticator(
      LoginOptions options,
      SimpleTokens simple,
      Optional<SecretSource> secrets,
      Optional<PluginLogins> plugins,
      Optional<TlsProvider> tls,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    return new RbacAuthenticator(options, simple, secrets, plugins, tls, scheduler, time, log);
  }

  /** Binds the access control, which manages users, roles and permissions. */
  @Binds
  AccessControl access(RbacAccess access);

  /** Binds the authenticator, which identifies callers. */
  @Binds
  Authenticator authenticator(RbacAuthenticator authenticator);

  /** Lets the replicated state pass newly issued tokens to the authenticator. */
  @Binds
  IssuedTokens issuedTokens(RbacAuthenticator authenticator);

  /**
   * The provider that verifies a token issuer's certificate. If no provider is bound, the JDK
   * verifies the certificate.
   */
  @BindsOptionalOf
  TlsProvider tls();

  /** The credential checks that login plugins provide. */
  @BindsOptionalOf
  PluginLogins logins();

  /** An optional source of random secrets. Only simulations and tests provide this binding. */
  @BindsOptionalOf
  SecretSource secretSource();
}
