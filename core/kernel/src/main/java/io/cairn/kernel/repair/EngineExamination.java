// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.repair;

import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.function.BooleanSupplier;

/** Reads all of an engine that is marked as damaged. */
final class EngineExamination {
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  private EngineExamination() {}

  /**
   * Returns true if every row is readable, or false as soon as the result is no longer wanted.
   *
   * @throws StorageException.Damaged if the engine is damaged or empty
   */
  static boolean readAll(StorageEngine engine, BooleanSupplier isWanted) {
    try (StorageView view = engine.view()) {
      if (StoredNumbers.of(view).appliedIndex() == 0) {
        throw new StorageException.Damaged("the engine is empty");
      }
      for (Table table : Tables.ALL) {
        try (Cursor rows = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          for (Bytes last = Bytes.EMPTY;
              isWanted.getAsBoolean() && rows.next();
              last = rows.key()) {
            verify(table, last, rows.key(), rows.value());
          }
        }
      }
    }
    return isWanted.getAsBoolean();
  }

  /** Verifies the row that follows the key {@code last}. */
  static void verify(Table table, Bytes last, Bytes key, Bytes value) {
    if (key.compareTo(last) <= 0) {
      throw new StorageException.Damaged(
          "the keys of table '" + table.name() + "' are out of order");
    }
    if (table.equals(Tables.REVISIONS)) {
      var _ = RECORDS.open(key, value);
    }
  }
}
