// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import io.cairn.authrbac.login.AuthOptions;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.PluginLogins;
import io.cairn.authrbac.login.RbacAuthenticator;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Provides etcd's users, roles and permissions. Users log in with a password, a client certificate,
 * or a token from an external issuer.
 */
public final class RbacPlugin implements AccessPlugin {
  private final Supplier<RandomGenerator> secrets;

  /** Creates the plugin, which draws tokens and salts from the platform's secure generator. */
  public RbacPlugin() {
    this.secrets = RbacAuthenticator::secureSecrets;
  }

  /** Creates the plugin for a simulation, whose tokens and salts must repeat with its seed. */
  public RbacPlugin(RandomGenerator secrets) {
    this.secrets = () -> secrets;
  }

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
    LoginOptions options =
        new AuthOptions(context.settings()).resolve().withHeapBytes(context.heapBytes());
    PluginLogins logins =
        new PluginLogins(
            context.all(PasswordCheck.class),
            options,
            context.scheduler(),
            context.time(),
            context.log());
    RbacAuthenticator authenticator =
        new RbacAuthenticator(
            options,
            secrets.get(),
            logins,
            context.find(TlsProvider.class).orElse(TlsProvider.NONE),
            context.scheduler(),
            context.time(),
            context.log());
    // Users, roles and permissions may use a sixth of the heap.
    return new Parts(new RbacAccess(authenticator, context.heapBytes() / 6), authenticator);
  }
}
