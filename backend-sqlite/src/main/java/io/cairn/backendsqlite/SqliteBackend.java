// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import jakarta.inject.Inject;
import java.util.List;

/** The SQLite storage backend. The native library is loaded when the first engine is opened. */
public final class SqliteBackend implements StorageBackend {
  /** The backend's name in the configuration. */
  public static final String NAME = "sqlite";

  private static final PluginDescriptor DESCRIPTOR =
      new PluginDescriptor(
          NAME,
          PluginDescriptor.Kind.STORAGE,
          PluginDescriptor.SPI_VERSION,
          "a single SQLite file; the easiest to inspect with other tools",
          List.of(DURABLE));

  /** Creates the backend. The constructor has no side effects. */
  @Inject
  public SqliteBackend() {}

  @Override
  public PluginDescriptor descriptor() {
    return DESCRIPTOR;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    SqliteLibrary.load(options.nativeDirectory());
    return SqliteEngine.open(options);
  }
}
