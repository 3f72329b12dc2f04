// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The segments that were found when the log was opened. Their files are open. The segments in use
 * are numbered consecutively, and may be followed by preallocated segments. If the numbering has a
 * gap, the segments before the gap are obsolete.
 */
final class FoundSegments implements AutoCloseable {
  private final Disk disk;
  private final WalOptions options;
  private final WalIdentity identity;
  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  private final TreeMap<Long, SegmentHeader> used = new TreeMap<>();
  private final List<Segment> leftOver = new ArrayList<>();
  private @Nullable String missing;

  FoundSegments(Disk disk, WalOptions options, WalIdentity identity) {
    this.disk = disk;
    this.options = options;
    this.identity = identity;
  }

  /**
   * Finds and opens the segments in the log's directory. Call this method only once. If it throws,
   * the caller must close the open segments.
   */
  void search() throws IOException {
    for (String name : disk.list(options.directory())) {
      if (name.endsWith(WalFormat.SUFFIX)) {
        open(name);
      }
    }
    for (Segment segment : segments.values()) {
      classify(segment);
    }
    passGap();
  }

  private void open(String name) throws IOException {
    String path = options.directory() + "/" + name;
    long sequence;
    try {
      sequence =
          Long.parseUnsignedLong(name.substring(0, name.length() - WalFormat.SUFFIX.length()), 16);
    } catch (NumberFormatException e) {
      throw new IOException(
          "'" + path + "' was not written by Cairn; the member's log needs a directory of its own",
          e);
    }
    DiskFile file = disk.open(path);
    segments.put(sequence, new Segment(sequence, path, file, WalFormat.salt(identity, sequence)));
    // Segment files are preallocated to their full size before they get their final name, so a file
    // of any other size is damaged.
    if (file.size() != options.segmentBytes()) {
      throw new WalDamagedException(
          path,
          file.size(),
          "the file has " + file.size() + " bytes instead of " + options.segmentBytes());
    }
  }

  private void classify(Segment segment) throws IOException {
    SegmentHeader header = SegmentHeader.read(segment);
    if (header == null) {
      return;
    }
    if (!header.identity().equals(identity)) {
      throw new IOException(
          "'"
              + segment.path()
              + "' belongs to "
              + header.identity()
              + ", but this is "
              + identity
              + "; start the member with its own data directory");
    }
    if (header.sequence() != segment.sequence()) {
      throw new WalDamagedException(
          segment.path(), 0, "the header belongs to segment " + header.sequence());
    }
    used.put(segment.sequence(), header);
  }

  /**
   * Finds gaps in the sequence of segments. A crash during recycling can leave a gap, so the
   * segments before a gap are treated as obsolete. Recovery later checks that the remaining
   * segments hold every entry after the compacted index.
   *
   * <p>A gap after the last used segment means that a file was lost. A crash cannot cause such a
   * gap: each segment is durable before the next is created, and the active segment is never
   * recycled. Losing all of the newest segments leaves no gap. In that case, the header of the last
   * remaining segment reveals the loss, because it says that the log continues.
   */
  private void passGap() throws IOException {
    long newest = used.isEmpty() ? 0 : used.lastKey();
    for (long sequence = newest + 1; sequence <= highestSequence(); sequence++) {
      if (!segments.containsKey(sequence)) {
        throw new WalDamagedException(
            options.directory() + "/" + WalFormat.fileName(sequence),
            0,
            "the file is missing, although a later segment exists");
      }
    }
    if (used.isEmpty()) {
      return;
    }
    if (used.lastEntry().getValue().isContinued() && newest == highestSequence()) {
      throw new WalDamagedException(
          options.directory() + "/" + WalFormat.fileName(newest + 1),
          0,
          "the file is missing, although the previous segment shows that the log continues");
    }
    for (long sequence = segments.firstKey(); sequence <= used.lastKey(); sequence++) {
      if (used.containsKey(sequence)) {
        continue;
      }
      String path = options.directory() + "/" + WalFormat.fileName(sequence);
      if (segments.containsKey(sequence)) {
        throw new WalDamagedException(path, 0, "the header is invalid");
      }
      missing = path;
      used.headMap(sequence).clear();
      leftOver.clear();
      leftOver.addAll(segments.headMap(sequence).values());
    }
  }

  /** Returns the headers of the segments in use, keyed by sequence number. */
  NavigableMap<Long, SegmentHeader> used() {
    return used;
  }

  /** Returns the preallocated segments that have not been used yet. */
  Collection<Segment> ready() {
    return segments.tailMap(used.isEmpty() ? 0 : used.lastKey(), false).values();
  }

  /** Returns the segment with the given sequence number, which must exist. */
  Segment require(long sequence) {
    Segment segment = segments.get(sequence);
    if (segment == null) {
      throw new IllegalStateException("segment " + sequence + " vanished while it was read");
    }
    return segment;
  }

  /** The path of a segment that is missing between other segments; null if none is missing. */
  @Nullable String missing() {
    return missing;
  }

  /** Returns the highest segment sequence number, or 0 if there are no segments. */
  long highestSequence() {
    return segments.isEmpty() ? 0 : segments.lastKey();
  }

  /** Removes the obsolete segments that precede a gap in the sequence numbers. */
  void removeLeftOver() throws IOException {
    for (Segment segment : leftOver) {
      segment.file().close();
      disk.remove(segment.path());
    }
    if (!leftOver.isEmpty()) {
      disk.syncDirectory(options.directory());
    }
  }

  @Override
  public void close() throws IOException {
    for (Segment segment : segments.values()) {
      segment.file().close();
    }
  }
}
