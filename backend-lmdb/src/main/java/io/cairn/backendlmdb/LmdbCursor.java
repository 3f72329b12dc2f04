// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbNativeException;

/**
 * A cursor over LMDB. For each entry, LMDB returns an address in its memory map.
 *
 * <p>Keys and values are copied into chunks on the heap. Many entries share a chunk, which avoids
 * allocating an array for each entry. Chunks are never reused.
 */
final class LmdbCursor implements Cursor {
  private static final int FIRST_CHUNK_BYTES = 1 << 10;
  private static final int CHUNK_BYTES_MAX = 64 << 10;

  private enum Position {
    BEFORE,
    ON_ENTRY,
    AFTER,
    CLOSED
  }

  private final LmdbView view;
  private final org.lmdbjava.Cursor<MemorySegment> cursor;
  private final Table table;
  private final MemorySegment from;
  private final MemorySegment to;
  private final boolean reverse;
  private Position position;

  private byte[] chunk = new byte[FIRST_CHUNK_BYTES];
  private int used;

  /**
   * Wraps an LMDB cursor. The new object takes ownership of that cursor and of one pin (counted
   * reference) on the view.
   */
  LmdbCursor(
      LmdbView view,
      org.lmdbjava.Cursor<MemorySegment> cursor,
      Table table,
      Bytes from,
      Bytes to,
      boolean reverse) {
    this.view = view;

    this.cursor = cursor;
    this.table = table;
    this.from = SegmentProxy.of(from.compact());
    this.to = SegmentProxy.of(to.compact());
    this.reverse = reverse;
    boolean empty = !to.isEmpty() && from.compareTo(to) >= 0;
    position = empty ? Position.AFTER : Position.BEFORE;
  }

  @Override
  public boolean next() {
    view.lifecycle().requireOpen();
    if (position == Position.AFTER || position == Position.CLOSED) {
      return false;
    }
    boolean started = position == Position.ON_ENTRY;
    position = Position.AFTER;
    try {
      if ((started ? step() : start()) && inRange()) {
        position = Position.ON_ENTRY;
      }
    } catch (LmdbNativeException e) {
      throw view.failure(e, table);
    }
    return position == Position.ON_ENTRY;
  }

  private boolean start() {
    if (reverse) {
      boolean hasSuccessor = to.byteSize() > 0 && cursor.get(to, GetOp.MDB_SET_RANGE);
      return hasSuccessor ? cursor.prev() : cursor.last();
    }
    return from.byteSize() == 0 ? cursor.first() : cursor.get(from, GetOp.MDB_SET_RANGE);
  }

  private boolean step() {
    return reverse ? cursor.prev() : cursor.next();
  }

  private boolean inRange() {
    if (reverse) {
      return SegmentProxy.compare(cursor.key(), from) >= 0;
    }
    return to.byteSize() == 0 || SegmentProxy.compare(cursor.key(), to) < 0;
  }

  @Override
  public Bytes key() {
    requireEntry();
    return copy(cursor.key());
  }

  @Override
  public Bytes value() {
    requireEntry();
    return copy(cursor.val());
  }

  private Bytes copy(MemorySegment mapped) {
    int length = (int) mapped.byteSize();
    if (length > chunk.length - used) {
      // Start a new chunk. The old chunk stays alive as long as slices of it are in use.
      chunk = new byte[Math.max(Math.min(CHUNK_BYTES_MAX, chunk.length * 4), length)];
      used = 0;
    }
    MemorySegment.copy(mapped, ValueLayout.JAVA_BYTE, 0, chunk, used, length);
    Bytes copied = Bytes.of(chunk, used, length);
    used += length;
    return copied;
  }

  private void requireEntry() {
    view.lifecycle().requireOpen();
    InvariantViolation.check(position == Position.ON_ENTRY, "the cursor is positioned on an entry");
  }

  @Override
  public void close() {
    if (position != Position.CLOSED) {
      position = Position.CLOSED;
      cursor.close();
      view.lifecycle().unpin();
    }
  }
}
