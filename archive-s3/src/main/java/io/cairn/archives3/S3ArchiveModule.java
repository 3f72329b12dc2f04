// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds support for S3 archives to a distribution. */
@Module
public interface S3ArchiveModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new S3ArchivePlugin();
  }
}
