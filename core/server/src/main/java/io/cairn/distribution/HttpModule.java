// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Module;
import dagger.Provides;
import io.cairn.apihttp.HttpApiModule;
import io.cairn.apihttp.HttpPlugin;
import io.cairn.apihttp.HttpSettings;
import io.cairn.spi.plugin.PluginContext;

/**
 * The former name of {@code io.cairn.apihttp.HttpApiModule}. New distributions should use that
 * module.
 *
 * <p>It is not annotated as deprecated, because a distribution that treats compiler warnings as
 * errors must still build.
 */
@Module(includes = HttpApiModule.class)
public interface HttpModule {
  /** Configures the HTTP API of a transport that a module binds directly. */
  @Provides
  static HttpSettings settings(PluginContext server) {
    return HttpPlugin.read(server.settings());
  }
}
