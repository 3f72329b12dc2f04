// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The hash over the complete content of a member, independent of its engine. It is the CRC-32C of
 * each table's name, keys and values. Tables are hashed in name order. The hash excludes the
 * applied index and term, the progress of physical compaction, and the archive's timeline.
 *
 * <p>If one member has removed more compacted records than another, their hashes differ. Use {@link
 * HistoryHash} to compare such members.
 */
@OnLane("background")
final class ContentHash implements EngineScan<Integer> {
  private static final List<Table> TABLES =
      Tables.ALL.stream().sorted(Comparator.comparing(Table::name)).toList();
  private static final List<Bytes> LEFT_OUT =
      List.of(Tables.APPLIED_INDEX, Tables.APPLIED_TERM, Tables.COMPACTED, Tables.ARCHIVE_TIMELINE);
  private static final long STEP_BYTES = 256 * 1024;

  private final StorageView view;
  private final CRC32C crc = new CRC32C();
  private int table;
  private @Nullable Cursor entries;

  ContentHash(StorageView view) {
    this.view = view;
  }

  @Override
  public Progress<Integer> step() {
    for (long bytes = 0; bytes < STEP_BYTES; ) {
      if (table == TABLES.size()) {
        return new Progress.Done<>((int) crc.getValue());
      }
      Cursor from = entries;
      if (from == null) {
        update(Bytes.utf8(TABLES.get(table).name()));
        entries = view.scan(TABLES.get(table), Bytes.EMPTY, Bytes.EMPTY);
      } else if (!from.next()) {
        from.close();
        entries = null;
        table++;
      } else {
        // Call each accessor of the cursor only once, because every call may copy the entry.
        Bytes key = from.key();
        if (!TABLES.get(table).equals(Tables.META) || !LEFT_OUT.contains(key)) {
          Bytes value = from.value();
          update(key);
          update(value);
          bytes += key.length() + (long) value.length();
        }
      }
    }
    return new Progress.More<>();
  }

  private void update(Bytes bytes) {
    crc.update(bytes.array(), bytes.offset(), bytes.length());
  }

  @Override
  public void close() {
    Cursor open = entries;
    entries = null;
    if (open != null) {
      open.close();
    }
  }
}
