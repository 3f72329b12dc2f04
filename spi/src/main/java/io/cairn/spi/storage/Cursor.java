// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Iterates over the entries of a table (S5). A new cursor is positioned before the first entry.
 * Only one thread at a time may use a cursor. Close the cursor before closing its view.
 */
@OnLane("caller")
public interface Cursor extends AutoCloseable {
  /** Moves to the next entry. Returns false at the end, and on every later call. */
  boolean next();

  /** The key of the current entry; stays valid after the cursor has moved on. */
  Bytes key();

  /** The value of the current entry; stays valid after the cursor has moved on. */
  Bytes value();

  @Override
  void close();
}
