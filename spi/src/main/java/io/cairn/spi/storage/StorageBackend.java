// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;

/**
 * Opens storage engines of one kind. A backend is found by {@link java.util.ServiceLoader} or bound
 * at compile time. Its constructor does nothing; in particular, it loads no native library.
 *
 * <p><b>Threads.</b> Any. Engines in different directories may be opened concurrently.
 * <b>Blocking.</b> {@link #open} blocks until the engine is ready. <b>Failure.</b> {@link
 * StorageException} and nothing else.
 */
@ThreadSafe
public interface StorageBackend extends Plugin {
  /** The capability that a backend declares if it keeps data across a restart (S13). */
  String DURABLE = "durable";

  /**
   * The capability that a backend declares if it verifies every entry that it reads from a file
   * (S6).
   */
  String CHECKSUMS = "checksums";

  /** Describes this backend; its kind is STORAGE (P1). */
  @Override
  PluginDescriptor descriptor();

  /**
   * Returns this backend, configured for one member. A backend that has options reads them here.
   */
  default StorageBackend configure(PluginContext context) {
    return this;
  }

  /**
   * Opens the engine in {@link StorageOptions#directory}, creating any missing files and tables.
   *
   * @throws StorageException if the engine cannot be opened. In that case nothing is left open
   */
  StorageEngine open(StorageOptions options);
}
