// SPDX-License-Identifier: Apache-2.0
package io.cairn.interceptorratelimit;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds rate limits to a distribution. */
@Module
public interface RateLimitModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RateLimitPlugin();
  }
}
