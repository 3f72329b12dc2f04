// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.decorator;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;

/**
 * A plugin of the kind {@code DECORATOR} (D1-D6). One that only transforms values uses a {@link
 * ValueCodec}.
 *
 * <p>Threads, blocking and failure are as for a {@link StorageBackend}. Several engines may be open
 * at once, for example while a snapshot arrives.
 */
@ThreadSafe
public interface StorageDecorator extends Plugin {
  /**
   * Returns this decorator, configured for one member. A decorator that has options reads them
   * here.
   */
  default StorageDecorator configure(PluginContext context) {
    return this;
  }

  /**
   * Opens an engine of {@code backend} and wraps it. The decorator may add tables of its own to the
   * options.
   *
   * @throws StorageException if the engine cannot be opened. In that case nothing is left open
   */
  StorageEngine open(StorageBackend backend, StorageOptions options);

  /**
   * Returns a backend that opens decorated engines. It has the descriptor of {@code backend}. Both
   * plugins must be configured already.
   */
  static StorageBackend decorate(StorageBackend backend, StorageDecorator decorator) {
    return new StorageBackend() {
      @Override
      public PluginDescriptor descriptor() {
        return backend.descriptor();
      }

      @Override
      public StorageEngine open(StorageOptions options) {
        return decorator.open(backend, options);
      }
    };
  }
}
