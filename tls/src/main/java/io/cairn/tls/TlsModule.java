// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.ElementsIntoSet;
import dagger.multibindings.IntoSet;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Provider;
import java.util.Optional;
import java.util.Set;

/** Adds TLS from PEM files to a distribution. */
@Module
public interface TlsModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new PemTlsPlugin();
  }

  /** Present in a component that builds a server. */
  @BindsOptionalOf
  PluginContext server();

  /** Provides the server's TLS provider, or another one for a component without a server. */
  @Provides
  static TlsProvider provider(Optional<PluginContext> server, Provider<PemTlsProvider> own) {
    return server.isPresent() ? server.get().get(TlsProvider.class) : own.get();
  }

  /** Adds the provider's metrics, unless a server publishes them. */
  @Provides
  @ElementsIntoSet
  static Set<MetricSource> metrics(Optional<PluginContext> server, Provider<PemTlsProvider> own) {
    return server.isPresent() ? Set.of() : Set.of(own.get());
  }
}
