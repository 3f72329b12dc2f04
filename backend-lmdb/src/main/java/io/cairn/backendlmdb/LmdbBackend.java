// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import jakarta.inject.Inject;
import java.util.List;

/** The LMDB storage backend. The native library is loaded when the first engine is opened. */
public final class LmdbBackend implements StorageBackend {
  /** The backend's name in the configuration. */
  public static final String NAME = "lmdb";

  private static final PluginDescriptor DESCRIPTOR =
      new PluginDescriptor(
          NAME,
          PluginDescriptor.Kind.STORAGE,
          PluginDescriptor.SPI_VERSION,
          "a memory-mapped B+tree; best for read-heavy loads and long ranges",
          List.of(DURABLE));

  /** Creates the backend. The constructor has no side effects. */
  @Inject
  public LmdbBackend() {}

  @Override
  public PluginDescriptor descriptor() {
    return DESCRIPTOR;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    LmdbLibrary.load(options.nativeDirectory());
    return LmdbEngine.open(options, LmdbEnvironment.MAP_BYTES_WANTED);
  }
}
