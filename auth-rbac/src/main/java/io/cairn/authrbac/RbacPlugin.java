// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.authrbac.login.AuthOptions;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.PluginLogins;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Provides etcd's users, roles and permissions. Users log in with a password, a client certificate,
 * or a token from an external issuer.
 */
public final class RbacPlugin implements AccessPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "rbac",
        PluginDescriptor.Kind.AUTH,
        PluginDescriptor.SPI_VERSION,
        "users, roles and permissions");
  }

  @Override
  public List<Option> options() {
    return AuthOptions.all();
  }

  @Override
  public void check(Settings settings) {
    var _ = new AuthOptions(settings).resolve();
  }

  @Override
  public Parts create(PluginContext context) {
    LoginOptions options = new LoginOptions(context);
    Wiring wiring =
        DaggerRbacPlugin_Wiring.factory()
            .create(
                options,
                new PluginLogins(
                    context.all(PasswordCheck.class),
                    options,
                    context.scheduler(),
                    context.time(),
                    context.log()),
                context.find(TlsProvider.class).orElse(TlsProvider.NONE),
                context.scheduler(),
                context.time(),
                context.log());
    return new Parts(wiring.control(), wiring.authenticator());
  }

  @Singleton
  @Component(modules = RbacBindings.class)
  interface Wiring {
    AccessControl control();

    Authenticator authenticator();

    @Component.Factory
    interface Factory {
      Wiring create(
          @BindsInstance LoginOptions options,
          @BindsInstance PluginLogins logins,
          @BindsInstance TlsProvider tls,
          @BindsInstance Scheduler scheduler,
          @BindsInstance TimeSource time,
          @BindsInstance EventLog log);
    }
  }
}
