// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Reads a log from its files, and determines whether any invalid record had already been
 * acknowledged.
 *
 * <p>The segments in use form a sequence without gaps, in which each segment records where the
 * previous segment ended. Prepared but unused segments follow them. After an invalid record, all
 * later batches are checked, because their headers show whether the invalid record had already been
 * synced. Unused segments are searched too: a segment whose headers were lost must not be mistaken
 * for an unused segment.
 */
final class WalRecovery implements AutoCloseable {
  private static final int PAGE_BYTES = 4096;

  private final WalOptions options;
  private final FoundSegments found;
  private final Replay replay;

  /**
   * The content of the loaded segment. This buffer is as large as a segment, and is allocated on
   * first use.
   */
  private ByteBuffer content = ByteBuffer.allocate(0);

  /** From this offset on, the loaded segment holds only zeros. */
  private int zerosFrom;

  private final List<Segment> usedSegments = new ArrayList<>();
  private final List<Segment> unusedSegments = new ArrayList<>();

  /** The highest position that any record in the log reports as durable. */
  private Position claimedDurable = Position.NOWHERE;

  /** A second result of {@link #claimIn}: the offset at which the last scanned batch ends. */
  private int lastSign;

  private Position end = Position.NOWHERE;
  private int chain;
  private long tornBytes;

  WalRecovery(
      Disk disk, WalOptions options, WalIdentity identity, long after, long contentBytesMax) {
    this.options = options;
    this.found = new FoundSegments(disk, options, identity);
    this.replay = new Replay(after, contentBytesMax);
  }

  /** Reads the whole log. Afterwards the accessors return the results. */
  RecoveredLog run() throws IOException {
    found.search();
    for (Segment segment : found.ready()) {
      examineUnused(segment);
    }
    for (Map.Entry<Long, SegmentHeader> segment : found.used().entrySet()) {
      readUsed(found.require(segment.getKey()), segment.getValue());
    }
    checkComplete();
    found.removeLeftOver();
    return replay.result(found.used().isEmpty(), tornBytes);
  }

  /** Closes all segments that recovery has opened. Call this method if recovery fails. */
  @Override
  public void close() throws IOException {
    found.close();
  }

  List<Segment> usedSegments() {
    return usedSegments;
  }

  List<Segment> unusedSegments() {
    return unusedSegments;
  }

  RunIndex runs() {
    return replay.runs();
  }

  /** Returns the position at which the next batch will be written. */
  Position end() {
    return end;
  }

  int chain() {
    return chain;
  }

  long highestSequence() {
    return found.highestSequence();
  }

  /** Checks whether a supposedly unused segment contains any batches. */
  private void examineUnused(Segment segment) throws IOException {
    load(segment);
    boolean clean = true;
    for (int at = 0; at < WalFormat.FIRST_BATCH; at += 8) {
      clean &= content.getLong(at) == 0;
    }
    Position claim = claimIn(segment, 0);
    if (claim.compareTo(new Position(segment.sequence(), WalFormat.FIRST_BATCH)) > 0) {
      throw new WalDamagedException(segment.path(), 0, "the header is invalid");
    }
    if (!clean) {
      // The segment's first write was torn, so nothing in it was ever acknowledged.
      tornBytes += WalFormat.FIRST_BATCH;
      overwrite(segment, 0, options.segmentBytes());
    }
    unusedSegments.add(segment);
  }

  private void readUsed(Segment segment, SegmentHeader header) throws IOException {
    if (usedSegments.isEmpty()) {
      chain = header.chain();
      replay.beginAfter(header.previousIndex());
    } else if (!header.previousEnd().equals(end) || header.chain() != chain) {
      Segment previous = usedSegments.getLast();
      throw new WalDamagedException(previous.path(), end.offset(), "a record is invalid");
    }
    usedSegments.add(segment);
    load(segment);
    BatchReader reader = new BatchReader(segment.salt(), content, 0);
    int at = WalFormat.FIRST_BATCH;
    while (reader.isHeader(at) && reader.chain(at) == chain && reader.isWhole(at)) {
      replay.take(reader, at, new Position(segment.sequence(), at));
      chain = reader.lastChecksum(at);
      at = reader.end(at);
    }
    end = new Position(segment.sequence(), at);
    if (segment.sequence() == found.used().lastKey()) {
      cutTornTail(segment, at);
      writeAgain(segment, at);
    }
  }

  /**
   * Writes the recovered records again unless the log proves that they are durable. If only the
   * process crashed, the records may be in the page cache but not on the disk. After a failed sync,
   * the operating system may mark pages as clean although they never reached the disk. Another sync
   * would skip those pages, so they must be written again.
   */
  private void writeAgain(Segment segment, int to) throws IOException {
    int from = claimedDurable.sequence() == segment.sequence() ? (int) claimedDurable.offset() : 0;
    if (from < to) {
      segment.file().write(from, content.slice(from, to - from));
    }
    segment.file().sync();
  }

  private void cutTornTail(Segment segment, int at) throws IOException {
    claimIn(segment, at);
    if (claimedDurable.compareTo(end) > 0) {
      throw new WalDamagedException(
          segment.path(),
          at,
          "a record is invalid, although the log was durable up to "
              + claimedDurable.offset()
              + " in segment "
              + claimedDurable.sequence());
    }
    int dirtyEnd = zerosFrom;
    while (dirtyEnd > at && content.getLong(dirtyEnd - 8) == 0) {
      dirtyEnd -= 8;
    }
    // There may be batches beyond the end of the log. If they date from before the file was
    // recycled, they are harmless and do not indicate a torn write. If they were written since,
    // they could be mistaken for a continuation of the log, so erase them all.
    if (lastSign > at) {
      tornBytes += lastSign - at;
      overwrite(segment, at, Math.min(dirtyEnd, lastSign));
    } else if (at < dirtyEnd) {
      // Always erase the bytes where the next batch header goes, because they may hold a partly
      // written header.
      overwrite(segment, at, Math.min(dirtyEnd, at + WalFormat.BATCH_HEADER_BYTES));
    }
  }

  /**
   * Scans the loaded segment for batches, starting at {@code from}. Returns the highest durable
   * position recorded in those batches.
   */
  private Position claimIn(Segment segment, int from) {
    BatchReader reader = new BatchReader(segment.salt(), content, 0);
    Position claim = Position.NOWHERE;
    lastSign = 0;
    for (int at = from; at < zerosFrom; at += 8) {
      if (reader.isHeader(at)) {
        lastSign = Math.max(lastSign, Math.min(content.limit(), Math.max(at + 8, reader.end(at))));
        if (reader.durable(at).compareTo(claim) > 0) {
          claim = reader.durable(at);
        }
      }
    }
    if (claim.compareTo(claimedDurable) > 0) {
      claimedDurable = claim;
    }
    return claim;
  }

  /**
   * Checks that the log has every entry after the compacted index. This detects the loss of the
   * oldest segment.
   */
  private void checkComplete() throws WalDamagedException {
    if (usedSegments.isEmpty() || replay.isComplete()) {
      return;
    }
    String missing = found.missing();
    if (missing != null) {
      throw new WalDamagedException(missing, 0, "the file is missing");
    }
    throw new WalDamagedException(
        usedSegments.getFirst().path(),
        WalFormat.FIRST_BATCH,
        "entry " + (replay.cutIndex() + 1) + " is missing, so an earlier segment was lost");
  }

  private void load(Segment segment) throws IOException {
    if (content.capacity() == 0) {
      content = ByteBuffer.allocate(options.segmentBytes()).order(ByteOrder.LITTLE_ENDIAN);
    }
    segment.read(0, content.clear());
    content.flip();
    // Most of a new log is zeros, and a scan for batches would examine each word of them.
    byte[] zeros = new byte[PAGE_BYTES];
    zerosFrom = content.limit();
    while (zerosFrom > 0
        && Arrays.equals(
            content.array(), zerosFrom - PAGE_BYTES, zerosFrom, zeros, 0, PAGE_BYTES)) {
      zerosFrom -= PAGE_BYTES;
    }
  }

  private void overwrite(Segment segment, int from, int to) throws IOException {
    if (from < to) {
      segment.file().write(from, ByteBuffer.allocate(to - from));
      segment.file().sync();
    }
  }
}
