// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A cursor over a RocksDB iterator. */
final class RocksDbCursor implements Cursor {
  private enum Position {
    BEFORE,
    ON_ENTRY,
    AFTER,
    CLOSED
  }

  /**
   * An iterator retains all files that merges replace, which could double the directory during a
   * backup. So it is replaced after this much work.
   */
  private static final long BYTES_PER_ITERATOR = 8 << 20;

  /** A scan that has read this much reads its files in pieces of this size, not block by block. */
  private static final long READ_AHEAD_BYTES = 256 << 10;

  private static final int STEP_BYTES = 128;

  private final RocksDbView view;
  private final ColumnFamilyHandle family;
  private final Table table;
  private final boolean reverse;
  private final ReadOptions reads;
  private final @Nullable Slice from;
  private final @Nullable Slice to;

  private final Slices slices = new Slices();
  private RocksIterator iterator;
  private long bytesLeft = READ_AHEAD_BYTES;
  private Position position;

  /** Creates a cursor, which takes ownership of one pin (counted reference) on the view. */
  RocksDbCursor(
      RocksDbView view,
      ColumnFamilyHandle family,
      Table table,
      Bytes from,
      Bytes to,
      boolean reverse) {
    this.view = view;
    this.family = family;
    this.table = table;
    this.reverse = reverse;
    this.from = from.isEmpty() ? null : new Slice(RocksDbEngine.array(from));
    this.to = to.isEmpty() ? null : new Slice(RocksDbEngine.array(to));
    // Do not cache scanned blocks, which are rarely needed again soon. The cache is for point
    // lookups.
    reads =
        new ReadOptions()
            .setSnapshot(view.snapshot())
            .setFillCache(false)
            .setBackgroundPurgeOnIteratorCleanup(true);
    if (this.from != null) {
      reads.setIterateLowerBound(this.from);
    }
    if (this.to != null) {
      reads.setIterateUpperBound(this.to);
    }
    iterator = view.database().newIterator(family, reads);
    boolean empty = !to.isEmpty() && from.compareTo(to) >= 0;
    position = empty ? Position.AFTER : Position.BEFORE;
  }

  @Override
  public boolean next() {
    view.lifecycle().requireOpen();
    switch (position) {
      case BEFORE -> start();
      case ON_ENTRY -> advance();
      case AFTER, CLOSED -> {
        return false;
      }
    }
    if (iterator.isValid()) {
      position = Position.ON_ENTRY;
      return true;
    }
    position = Position.AFTER;
    try {
      iterator.status(); // An error also invalidates the iterator.
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("scan table '" + table.name() + "'", view.engine().directory(), e);
    }
    return false;
  }

  private void start() {
    if (reverse) {
      iterator.seekToLast();
    } else {
      iterator.seekToFirst();
    }
  }

  private void advance() {
    bytesLeft -= STEP_BYTES;
    if (bytesLeft < 0) {
      bytesLeft = BYTES_PER_ITERATOR;
      byte[] key = iterator.key();
      iterator.close();
      reads.setReadaheadSize(reverse ? 0 : READ_AHEAD_BYTES);
      iterator = view.database().newIterator(family, reads);
      iterator.seek(key);
      if (!iterator.isValid()) {
        return; // The snapshot has the key, so the iterator's status is an error.
      }
    }
    if (reverse) {
      iterator.prev();
    } else {
      iterator.next();
    }
  }

  @Override
  public Bytes key() {
    requireEntry();
    return slices.key(iterator);
  }

  @Override
  public Bytes value() {
    requireEntry();
    Bytes value = slices.value(iterator);
    bytesLeft -= value.length();
    return value;
  }

  private void requireEntry() {
    view.lifecycle().requireOpen();
    InvariantViolation.check(position == Position.ON_ENTRY, "the cursor is positioned on an entry");
  }

  @Override
  public void close() {
    if (position != Position.CLOSED) {
      position = Position.CLOSED;
      iterator.close();
      reads.close();
      if (from != null) {
        from.close();
      }
      if (to != null) {
        to.close();
      }
      view.lifecycle().unpin();
    }
  }
}
