// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore.migration;

import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.snapshot.BulkLoader;
import io.cairn.kernel.snapshot.BulkLoader.Progress;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.function.LongConsumer;

/**
 * Copies tables from one engine to another, and compares two engines. The source engine must not be
 * written to during a copy.
 *
 * <p><b>Blocking.</b> The methods block until everything has been read and written. <b>Failure.</b>
 * The methods throw {@link StorageException}. A checksum mismatch in a record causes {@link
 * StorageException.Damaged}, so damage is not copied.
 */
@OnLane("caller")
public final class EngineCopy {
  private static final int ROWS_PER_PROGRESS = 1_000;
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  /**
   * A summary of an engine's content.
   *
   * @param rows the number of rows in all tables
   * @param bytes the size of their keys and values
   * @param revision the store's revision
   */
  public record Content(long rows, long bytes, long revision) {}

  private final Progress progress;
  private long rows;
  private long bytes;

  private EngineCopy(Progress progress) {
    this.progress = progress;
  }

  /**
   * Counts the rows of all tables, and passes the count so far to {@code progress} at intervals.
   */
  public static long countRows(StorageEngine engine, LongConsumer progress) {
    long rows = 0;
    try (StorageView view = engine.view()) {
      for (Table table : Tables.ALL) {
        try (Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          while (cursor.next()) {
            if (++rows % ROWS_PER_PROGRESS == 0) {
              progress.accept(rows);
            }
          }
        }
      }
    }
    return rows;
  }

  /**
   * Copies everything from {@code source} into the empty {@code target}, and makes the copy
   * durable.
   */
  public static Content copy(StorageEngine source, StorageEngine target, Progress progress) {
    BulkLoader loader = new BulkLoader(BulkLoader.Target.of(target), progress);
    try (StorageView view = source.view()) {
      for (Table table : Tables.ALL) {
        try (Cursor from = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          while (from.next()) {
            Mutation.Put row = new Mutation.Put(table, from.key(), from.value());
            if (table.equals(Tables.REVISIONS)) {
              var _ = RECORDS.open(row.key(), row.value());
            }
            loader.add(row);
          }
        }
      }
      loader.finish();
      return new Content(loader.rows(), loader.bytes(), StoredNumbers.of(view).revision());
    }
  }

  /**
   * Compares the entire contents of two engines, row by row.
   *
   * @throws IllegalStateException if the engines differ; the message names the first differing row
   */
  public static Content compare(StorageEngine one, StorageEngine other, Progress progress) {
    EngineCopy comparison = new EngineCopy(progress);
    try (StorageView left = one.view();
        StorageView right = other.view()) {
      for (Table table : Tables.ALL) {
        try (Cursor mine = left.scan(table, Bytes.EMPTY, Bytes.EMPTY);
            Cursor theirs = right.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          comparison.compare(table, mine, theirs);
        }
      }
      return new Content(comparison.rows, comparison.bytes, StoredNumbers.of(left).revision());
    }
  }

  private void compare(Table table, Cursor mine, Cursor theirs) {
    while (mine.next()) {
      Bytes key = mine.key();
      Bytes value = mine.value();
      if (!theirs.next() || !theirs.key().equals(key) || !theirs.value().equals(value)) {
        throw new IllegalStateException(
            "the copy of table '%s' differs at key %s".formatted(table.name(), key));
      }
      bytes += key.length() + (long) value.length();
      if (++rows % ROWS_PER_PROGRESS == 0) {
        progress.at(rows, bytes);
      }
    }
    if (theirs.next()) {
      throw new IllegalStateException(
          "the copy of table '%s' has the extra key %s".formatted(table.name(), theirs.key()));
    }
  }
}
