// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * A stable view of an engine (S2).
 *
 * <p><b>Threads.</b> Any number of threads may read and open cursors concurrently. <b>Blocking.</b>
 * May block on I/O. <b>Failure.</b> {@link StorageException}; for a closed view {@link
 * StorageException.Refused}.
 */
@ThreadSafe
public interface StorageView extends AutoCloseable {
  /** Receives the values that a look-up found. */
  @FunctionalInterface
  interface Found {
    /**
     * Receives the value of {@code keys.get(position)}.
     *
     * @param value a slice that stays valid forever
     */
    void value(int position, Bytes value);
  }

  /**
   * Looks up many keys at once and reports those that are present, in the order of {@code keys}.
   * Ascending keys are found fastest.
   */
  void get(Table table, List<Bytes> keys, Found found);

  /**
   * Opens a cursor over the keys from {@code from} (inclusive) to {@code to} (exclusive) in order
   * (S5). An empty {@code to} means that there is no upper bound.
   */
  Cursor scan(Table table, Bytes from, Bytes to);

  /** Opens a cursor over the same keys as {@link #scan}, in reverse order (S5). */
  Cursor scanReverse(Table table, Bytes from, Bytes to);

  @Override
  void close();
}
