// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds TLS from PEM files to a distribution. */
@Module
public interface TlsModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new PemTlsPlugin();
  }
}
