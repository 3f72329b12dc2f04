// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.backendleaky;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.tidy.Breaks;
import planted.io.cairn.kernel.Facade;

/** The backend class may be public, but its nested class must not be. */
public abstract class LeakyBackend implements StorageBackend {
  @Breaks("PLUGINS_KNOW_ONLY_THE_SPI")
  final Facade kernel = new Facade();

  @Override
  public abstract PluginDescriptor descriptor();

  @Override
  public abstract StorageEngine open(StorageOptions options);

  /** An internal class that is public like its enclosing class. */
  @Breaks("BACKENDS_HIDE_THEIR_INSIDES")
  public static final class Page {}
}
