// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Iterates over the entries of a table (S5). A new cursor is positioned before the first entry.
 * Belongs to one thread at a time; close it before its view.
 */
@OnLane("caller")
public interface Cursor extends AutoCloseable {
  /** Moves to the next entry; false at the end, and from then on. */
  boolean next();

  /** The key of the current entry; stays valid after the cursor has moved on. */
  Bytes key();

  /** The value of the current entry; stays valid after the cursor has moved on. */
  Bytes value();

  @Override
  void close();
}
