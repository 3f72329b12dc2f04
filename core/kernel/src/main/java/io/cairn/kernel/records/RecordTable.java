// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The offsets of records and revisions, stored at the end of a {@link RecentChunk}'s array.
 *
 * <p>Records fill the array from the start, and the rows of this table fill it from the end. Row n
 * describes record n. The rows double as an index of revisions: row n also points to the first
 * record of the chunk's n-th revision. There are always enough rows, because a chunk never has more
 * revisions than records. The table shares the chunk's array because separate arrays would add much
 * work for the garbage collector.
 */
final class RecordTable {
  /**
   * The size of a row. A row holds a record's frame offset (4 bytes), the record number at which a
   * revision begins (4 bytes), and flags (1 byte).
   */
  static final int ROW_BYTES = 9;

  private static final int AT_FIRST = 4;
  private static final int AT_MARKS = 8;

  // The last byte of a row holds two flags and, in its low six bits, the length of the record's
  // frame header. The key-value follows that header.
  private static final int TOMBSTONE = 0x40;
  private static final int CREATION = 0x80;
  private static final int HEADER_MASK = 0x3f;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private RecordTable() {}

  static void setRecord(
      byte[] data, int n, int frameStart, int header, boolean tombstone, boolean creation) {
    INT.set(data, row(data, n), frameStart);
    data[row(data, n) + AT_MARKS] =
        (byte) (header | (tombstone ? TOMBSTONE : 0) | (creation ? CREATION : 0));
  }

  /**
   * Stores {@code n} as the number of a revision's first record. {@code revision} is relative to
   * the chunk's first revision.
   */
  static void setFirst(byte[] data, int revision, int n) {
    INT.set(data, row(data, revision) + AT_FIRST, n);
  }

  /**
   * Returns the number of the first record in a revision. {@code revision} is an offset from the
   * chunk's first revision.
   */
  static int first(byte[] data, int revision) {
    return (int) INT.get(data, row(data, revision) + AT_FIRST);
  }

  static int frameStart(byte[] data, int n) {
    return (int) INT.get(data, row(data, n));
  }

  static int kvStart(byte[] data, int n) {
    return frameStart(data, n) + (marks(data, n) & HEADER_MASK);
  }

  static boolean isTombstone(byte[] data, int n) {
    return (marks(data, n) & TOMBSTONE) != 0;
  }

  static boolean isCreation(byte[] data, int n) {
    return (marks(data, n) & CREATION) != 0;
  }

  /**
   * Returns the index of the first record that begins at or after {@code offset}, or {@code count}
   * if there is no such record.
   */
  static int numberAt(byte[] data, int offset, int count) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (frameStart(data, middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static int marks(byte[] data, int n) {
    return data[row(data, n) + AT_MARKS];
  }

  private static int row(byte[] data, int n) {
    return data.length - (n + 1) * ROW_BYTES;
  }
}
