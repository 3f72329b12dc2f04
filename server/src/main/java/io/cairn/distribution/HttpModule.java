// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.distribution.plugins.PluginException;
import io.cairn.distribution.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;

/**
 * The former name of {@code io.cairn.apihttp.HttpApiModule}. New distributions should use that
 * module.
 *
 * <p>It is not annotated as deprecated, because a distribution that treats compiler warnings as
 * errors must still build.
 */
@Module
public interface HttpModule {
  /** Finds the HTTP API plugin on the class path. */
  @Provides
  @IntoSet
  static Plugin http() {
    Plugins present = Plugins.of(Plugins.find(HttpModule.class.getClassLoader()));
    return present.all(PluginDescriptor.Kind.EXTENSION).stream()
        .filter(each -> each.name().equals("http"))
        .findFirst()
        .orElseThrow(() -> new PluginException("HttpModule needs io.cairn:cairn-api-http"))
        .plugin();
  }
}
