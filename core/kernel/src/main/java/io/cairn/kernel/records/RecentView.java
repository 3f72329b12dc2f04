// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of {@link RecentLog}: the records from {@link #firstRevision} to {@link
 * #lastRevision}. A view keeps its arrays in memory.
 *
 * <p>A record's <em>position</em> is its byte offset, counted from the first byte ever logged.
 * Chunks are found by binary search (there are only a few); a look-up within a chunk needs no
 * search.
 */
@ThreadSafe
public final class RecentView {

  private final RecentChunk[] chunks;

  /**
   * The byte array of each chunk. Views do not share this list, because the garbage collector would
   * promote a long-lived list to the old generation. The arrays of dropped chunks could then not be
   * freed until the next marking cycle.
   */
  private final byte[][] arrays;

  private final long lastMain;
  private final int lastSub;
  private final long end;

  /**
   * How many records in the last chunk belong to this view. The view includes all records of the
   * other chunks.
   */
  private final int lastRecords;

  RecentView(RecentChunk[] chunks, long lastMain, int lastSub, long end) {
    this.chunks = chunks;
    this.arrays = new byte[chunks.length][];
    for (int c = 0; c < chunks.length; c++) {
      arrays[c] = chunks[c].data;
    }
    this.lastMain = lastMain;
    this.lastSub = lastSub;
    this.end = end;
    this.lastRecords = chunks.length == 0 ? 0 : chunks[chunks.length - 1].records;
  }

  /**
   * The oldest revision that this view contains completely. It is greater than {@link
   * #lastRevision} if the view is empty.
   */
  public long firstRevision() {
    if (chunks.length == 0) {
      return lastMain + 1;
    }
    return chunks[0].firstSub == 0 ? chunks[0].firstMain : chunks[0].firstMain + 1;
  }

  /** Returns the newest revision. The value is valid even if the log is empty. */
  public long lastRevision() {
    return lastMain;
  }

  /** The position after the last record. */
  public long end() {
    return end;
  }

  /** The stored record of a revision; null if this view does not contain the record. */
  public @Nullable Bytes find(long main, int sub) {
    if (main > lastMain || (main == lastMain && sub > lastSub)) {
      return null;
    }
    int c = chunkOf(main, sub);
    if (c < 0) {
      return null;
    }
    long n = numberOf(c, main, sub);
    int limit = main < lastMainOf(c) ? firstOf(c, main + 1) : records(c);
    return n < limit ? stored(c, (int) n) : null;
  }

  /**
   * A cursor over the records of revision {@code from} and later.
   *
   * @return null if some of these records have been dropped
   */
  public @Nullable RecentCursor from(long from) {
    if (from < firstRevision()) {
      return null;
    }
    if (from > lastMain) {
      return new RecentCursor(this, chunks.length, 0);
    }
    int c = chunkOf(from, 0);
    return new RecentCursor(this, c, firstOf(c, from));
  }

  /**
   * Returns a cursor that starts at {@code position}. The position must be the start of a record or
   * the end of the view. All records from that position on must still be in the log. This is always
   * true of unflushed records.
   */
  public RecentCursor fromPosition(long position) {
    for (int c = chunks.length - 1; c >= 0; c--) {
      RecentChunk chunk = chunks[c];
      if (chunk.startPosition <= position) {
        int n = RecordTable.numberAt(arrays[c], (int) (position - chunk.startPosition), records(c));
        return new RecentCursor(this, c, n);
      }
    }
    return new RecentCursor(this, chunks.length, 0);
  }

  /**
   * Returns the encoded events for revisions {@code from} to {@code to} (both inclusive), as one
   * contiguous slice per chunk.
   *
   * @return null if some of these events have been dropped
   */
  public @Nullable List<Bytes> runs(long from, long to) {
    if (from < firstRevision()) {
      return null;
    }
    List<Bytes> runs = new ArrayList<>();
    long until = Math.min(to, lastMain);
    if (from > until) {
      return runs;
    }
    for (int c = chunkOf(from, 0); c < chunks.length; c++) {
      RecentChunk chunk = chunks[c];
      if (chunk.firstMain > until) {
        break;
      }
      int start = chunk.startsAtOrBefore(from, 0) ? frameStart(c, firstOf(c, from)) : 0;
      int stop = until < lastMainOf(c) ? frameStart(c, firstOf(c, until + 1)) : bytes(c);
      runs.add(Bytes.of(arrays[c], start, stop - start));
    }
    return runs;
  }

  /**
   * Returns the record number that (main, sub) would have in chunk {@code c}. The number may be
   * beyond the chunk's last record.
   */
  private long numberOf(int c, long main, int sub) {
    RecentChunk chunk = chunks[c];
    return main == chunk.firstMain ? (long) sub - chunk.firstSub : (long) firstOf(c, main) + sub;
  }

  RecentChunk chunk(int c) {
    return chunks[c];
  }

  int chunkCount() {
    return chunks.length;
  }

  int records(int c) {
    return c == chunks.length - 1 ? lastRecords : chunks[c].records;
  }

  private int bytes(int c) {
    return (int)
        ((c == chunks.length - 1 ? end : chunks[c + 1].startPosition) - chunks[c].startPosition);
  }

  long lastMainOf(int c) {
    if (c == chunks.length - 1) {
      return lastMain;
    }
    RecentChunk next = chunks[c + 1];
    return next.firstSub == 0 ? next.firstMain - 1 : next.firstMain;
  }

  /**
   * Returns the record number at which revision {@code main} begins in chunk {@code c}. The chunk
   * must contain records of that revision.
   */
  int firstOf(int c, long main) {
    return RecordTable.first(arrays[c], (int) (main - chunks[c].firstMain));
  }

  boolean isTombstone(int c, int n) {
    return RecordTable.isTombstone(arrays[c], n);
  }

  boolean isCreation(int c, int n) {
    return RecordTable.isCreation(arrays[c], n);
  }

  private int frameStart(int c, int n) {
    return RecordTable.frameStart(arrays[c], n);
  }

  private int frameEnd(int c, int n) {
    return n + 1 == records(c) ? bytes(c) : frameStart(c, n + 1);
  }

  Bytes frame(int c, int n) {
    int start = frameStart(c, n);
    return Bytes.of(arrays[c], start, frameEnd(c, n) - start);
  }

  /**
   * Returns the key of record {@code n} in chunk {@code c}. The key is the first field of the
   * encoded key-value pair.
   */
  Bytes key(int c, int n) {
    int at = RecordTable.kvStart(arrays[c], n) + 1;
    int length = 0;
    int shift = 0;
    byte b;
    do {
      b = arrays[c][at++];
      length |= (b & 0x7f) << shift;
      shift += 7;
    } while (b < 0);
    return Bytes.of(arrays[c], at, length);
  }

  Bytes stored(int c, int n) {
    int start = RecordTable.kvStart(arrays[c], n);
    if (!isTombstone(c, n)) {
      return Bytes.of(arrays[c], start, frameEnd(c, n) - start);
    }
    Bytes key = key(c, n);
    return Bytes.of(arrays[c], start, key.offset() + key.length() - start);
  }

  Bytes eventKv(int c, int n) {
    int start = RecordTable.kvStart(arrays[c], n);
    return Bytes.of(arrays[c], start, frameEnd(c, n) - start);
  }

  /**
   * Returns the index of the only chunk that could hold revision (main, sub), or -1 if that
   * revision is older than all chunks.
   */
  private int chunkOf(long main, int sub) {
    int low = 0;
    int high = chunks.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (chunks[middle].startsAtOrBefore(main, sub)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }
}
