// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import dagger.Binds;
import dagger.Module;
import dagger.multibindings.IntoSet;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.tls.TlsProvider;

/** Offers TLS from PEM files to a distribution, which provides {@link TlsOptions}. */
@Module
public interface TlsModule {
  /** Binds the only provider. */
  @Binds
  TlsProvider bind(PemTlsProvider provider);

  /** Reports the expiry of the provider's certificates. */
  @Binds
  @IntoSet
  MetricSource metrics(PemTlsProvider provider);
}
