// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

/**
 * One chunk of {@link RecentLog}: one array with framed records and their {@link RecordTable}.
 *
 * <p>Written by the apply lane only. A reader accesses only the records that its {@link RecentView}
 * covers. Publishing the view makes the earlier writes visible.
 */
final class RecentChunk {
  private static final byte[] RELEASED = {};

  /** The number of bytes that were appended to the recent log before this chunk. */
  final long startPosition;

  final long firstMain;
  final int firstSub;

  /**
   * The chunk's bytes. Only the writer uses this field, because each view has its own reference to
   * the array.
   */
  byte[] data;

  /**
   * The numbers of bytes and records written so far. Only the writer uses these fields; readers get
   * their bounds from a view.
   */
  int used;

  int records;
  long lastMain;

  RecentChunk(int capacity, long startPosition, long firstMain, int firstSub) {
    this.data = new byte[capacity];
    this.startPosition = startPosition;
    this.firstMain = firstMain;
    this.firstSub = firstSub;
    this.lastMain = firstMain - 1;
  }

  /**
   * Whether another record fits into the chunk. The record needs {@code frameLength} bytes plus a
   * row in the {@link RecordTable}.
   */
  boolean fits(int frameLength) {
    return frameLength <= data.length - used - (records + 1) * RecordTable.ROW_BYTES;
  }

  /** Registers the record whose frame has been written at {@link #used}. */
  void enter(long main, boolean tombstone, boolean creation, int header, int frameLength) {
    RecordTable.setRecord(data, records, used, header, tombstone, creation);
    if (main != lastMain) {
      RecordTable.setFirst(data, (int) (main - firstMain), records);
      lastMain = main;
    }
    used += frameLength;
    records++;
  }

  /**
   * Returns the offset just after the last record of revision {@code main} in this chunk. Only the
   * writer may call this method.
   */
  int endOf(long main) {
    return main == lastMain
        ? used
        : RecordTable.frameStart(data, RecordTable.first(data, (int) (main + 1 - firstMain)));
  }

  /**
   * Drops the reference to the array, so that the array can be collected once no view or slice uses
   * it. Discarding the chunk is not enough. A dead chunk in the old generation keeps its array
   * alive until the garbage collector's next marking cycle.
   */
  void release() {
    data = RELEASED;
  }

  /** Whether the chunk's first record is at or before (main, sub). */
  boolean startsAtOrBefore(long main, int sub) {
    return firstMain < main || (firstMain == main && firstSub <= sub);
  }
}
