// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import jakarta.inject.Inject;
import java.util.List;

/** The RocksDB storage backend. The native library is loaded when the first engine is opened. */
public final class RocksDbBackend implements StorageBackend {
  /** The backend's name in the configuration. */
  public static final String NAME = "rocksdb";

  private static final PluginDescriptor DESCRIPTOR =
      new PluginDescriptor(
          NAME,
          PluginDescriptor.Kind.STORAGE,
          PluginDescriptor.SPI_VERSION,
          "compressed log-structured files; best for write-heavy loads and small memory",
          List.of(DURABLE, CHECKSUMS));

  /** Creates the backend. The constructor has no side effects. */
  @Inject
  public RocksDbBackend() {}

  @Override
  public PluginDescriptor descriptor() {
    return DESCRIPTOR;
  }

  @Override
  public boolean isPreferred() {
    return true;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    RocksDbLibrary.load(options.nativeDirectory());
    return RocksDbEngine.open(options);
  }
}
