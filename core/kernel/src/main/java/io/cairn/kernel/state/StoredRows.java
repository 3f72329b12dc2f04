// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import java.nio.BufferUnderflowException;
import java.util.function.Supplier;

/** Reads the rows of the small tables, which have no checksums. */
public final class StoredRows {
  private StoredRows() {}

  /**
   * Runs {@code decoder}, which decodes rows from {@code table}.
   *
   * @throws StorageException.Damaged if a row is malformed
   */
  public static <T> T decode(Table table, Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (IllegalArgumentException
        | IndexOutOfBoundsException
        | BufferUnderflowException
        | InvariantViolation e) {
      throw new StorageException.Damaged(
          "a row of table '" + table.name() + "' is malformed: " + e.getMessage(), e);
    }
  }
}
