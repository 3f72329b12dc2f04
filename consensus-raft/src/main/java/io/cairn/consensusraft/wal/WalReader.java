// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Reads entries back from the segments of an open log. */
@OnLane("log")
record WalReader(Collection<Segment> segments) {
  /**
   * The number of bytes read at a time. Batches can be small, so a separate read for each batch
   * would be slow.
   */
  private static final int PIECE_BYTES = 256 << 10;

  /**
   * Reads entries from {@code runs}, starting at index {@code from}, until their total size exceeds
   * {@code bytesMax}. At least one entry is returned.
   */
  List<Entry> read(List<RunIndex.Run> runs, long from, long bytesMax) throws IOException {
    EntryCollector collector = new EntryCollector(from, bytesMax);
    for (RunIndex.Run run : runs) {
      readRun(run, collector);
      if (collector.full()) {
        break;
      }
    }
    return collector.entries;
  }

  private void readRun(RunIndex.Run run, EntryCollector collector) throws IOException {
    Segment segment = null;
    for (Segment candidate : segments) {
      segment = candidate.sequence() == run.position.sequence() ? candidate : segment;
    }
    if (segment == null) {
      throw new IllegalStateException("the log has no segment " + run.position.sequence());
    }
    collector.limitTo(run.last);
    long at = run.position.offset();
    while (!collector.full() && collector.next <= run.last) {
      long end = readBatches(segment, at, collector);
      at = end > at ? end : readBatch(segment, at, collector);
    }
  }

  /**
   * Reads up to {@link #PIECE_BYTES} bytes and collects the valid batches in them. Returns the
   * offset of the first unread batch.
   */
  private static long readBatches(Segment segment, long at, EntryCollector collector)
      throws IOException {
    int length = (int) Math.min(Scale.bytes(PIECE_BYTES), segment.file().size() - at);
    ByteBuffer piece = read(segment, at, length);
    BatchReader reader = new BatchReader(segment.salt(), piece, at);
    int next = 0;
    while (!collector.full()
        && collector.next <= collector.last
        && reader.isHeader(next)
        && reader.isWhole(next)) {
      reader.read(next, collector);
      next = reader.end(next);
    }
    return at + next;
  }

  /**
   * Reads a batch that is larger than {@link #PIECE_BYTES}, or reports that the batch is damaged.
   */
  private static long readBatch(Segment segment, long at, EntryCollector collector)
      throws IOException {
    ByteBuffer header = read(segment, at, WalFormat.BATCH_HEADER_BYTES);
    if (!new BatchReader(segment.salt(), header, at).isHeader(0)) {
      throw new WalDamagedException(segment.path(), at, "a record is invalid");
    }
    int length = WalFormat.BATCH_HEADER_BYTES + header.getInt(WalFormat.BATCH_BODY);
    BatchReader reader = new BatchReader(segment.salt(), read(segment, at, length), at);
    if (!reader.isWhole(0)) {
      throw new WalDamagedException(segment.path(), at, "a record is invalid");
    }
    reader.read(0, collector);
    return at + length;
  }

  private static ByteBuffer read(Segment segment, long at, int length) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    segment.read(at, target);
    return target.flip();
  }

  /** Collects consecutive entries, starting at a given index, until a size limit is reached. */
  private static final class EntryCollector implements BatchReader.Frames {
    private final List<Entry> entries = new ArrayList<>();
    private final long bytesMax;
    private long next;
    private long last;
    private long bytes;

    EntryCollector(long from, long bytesMax) {
      this.next = from;
      this.bytesMax = bytesMax;
    }

    boolean full() {
      return !entries.isEmpty() && bytes >= bytesMax;
    }

    /** Makes the collector ignore any further entries with an index greater than {@code index}. */
    void limitTo(long index) {
      last = index;
    }

    @Override
    public void frame(
        int kind, byte format, byte flags, long term, long index, ByteBuffer payload) {
      if (WalFormat.isEntry(kind) && index == next && index <= last && !full()) {
        Entry entry =
            new Entry(
                index, term, EntryKind.ofCode(kind), format, flags, Bytes.copyOf(payload), null);
        entries.add(entry);
        bytes += entry.weight();
        next++;
      }
    }
  }
}
