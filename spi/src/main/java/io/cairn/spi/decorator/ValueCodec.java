// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.decorator;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;

/**
 * A reversible transformation of stored values, such as compression. The keys and values are the
 * engine's rows, not those of clients.
 *
 * <p><b>Threads.</b> Any, concurrently. <b>Ownership.</b> A result may share memory with the
 * argument, but never with a buffer that is used again.
 */
@ThreadSafe
public interface ValueCodec {
  /** Returns the bytes to store for {@code value}, which may be empty. */
  Bytes encode(Table table, Bytes key, Bytes value);

  /**
   * Returns the value that was encoded as {@code stored}.
   *
   * @throws IOException if the bytes are damaged. The engine then throws {@link
   *     StorageException.Damaged}
   */
  Bytes decode(Table table, Bytes key, Bytes stored) throws IOException;

  /** Returns an engine that keeps its values in {@code engine}, encoded by {@code codec}. */
  static StorageEngine wrap(StorageEngine engine, ValueCodec codec) {
    return new EncodedEngine(engine, codec);
  }
}
