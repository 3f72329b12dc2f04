// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import jakarta.inject.Inject;
import java.util.List;

/**
 * Opens engines that keep everything on the heap until they are closed.
 *
 * <p>The backend does not offer {@link StorageBackend#DURABLE}: every open starts empty (S13). It
 * ignores the directory, the memory limit and the native directory in the options.
 */
public final class MemoryBackend implements StorageBackend {
  /** The backend's name in the configuration. */
  public static final String NAME = "memory";

  private static final PluginDescriptor DESCRIPTOR =
      new PluginDescriptor(
          NAME,
          PluginDescriptor.Kind.STORAGE,
          PluginDescriptor.SPI_VERSION,
          "keeps everything on the heap; nothing survives a restart",
          List.of());

  /** Creates the backend. The constructor has no side effects. */
  @Inject
  public MemoryBackend() {}

  @Override
  public PluginDescriptor descriptor() {
    return DESCRIPTOR;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    return new MemoryEngine(options.tables());
  }
}
