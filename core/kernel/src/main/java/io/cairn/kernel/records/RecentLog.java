// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.WireCursor;
import java.util.Arrays;

/**
 * Holds the newest records in encoded form, in revision order. The flush lane writes these records
 * to the engine, and watchers read them. The log also serves as a cache of the newest values.
 *
 * <p>Each record is encoded as a watch event (rule V3 of {@link EventFormat}). A transport can
 * therefore send any range of the log unchanged. The engine stores only a slice of each event. For
 * a put, the slice is the whole key-value. For a deletion, the event has a key and a modification
 * revision, and the slice covers only the key field.
 *
 * <p>Records are stored back to back in arrays of about 2 MiB ({@link ChunkSize}; a larger record
 * gets a larger array). When the log exceeds its budget, it drops flushed arrays, oldest first.
 * Slices that are still in use keep their arrays alive, so readers need no pins.
 *
 * <p><b>Threads.</b> The apply lane appends and publishes; the lane that commits to the engine
 * calls {@link #flushed}; any thread reads {@link #published}.
 */
@ThreadSafe
public final class RecentLog {

  private final long budgetBytes;
  private final int chunkBytes;

  /**
   * The retained chunks, oldest first. The array is replaced rather than modified. Only the apply
   * lane accesses this field.
   */
  private RecentChunk[] chunks = {};

  private long heldBytes;
  private long lastMain;
  private int lastSub = Integer.MAX_VALUE - 1;

  /**
   * The position up to which the engine has stored the records. The apply lane may drop records
   * before this position. This field is written by the lane that commits to the engine; commits are
   * serialized.
   */
  private volatile long flushedPosition;

  /** Written by the apply lane, read by all. */
  private volatile RecentView published;

  /**
   * Creates an empty log that starts at the revision after {@code revision}.
   *
   * @param budgetBytes the size above which the log drops flushed records; unflushed records are
   *     always kept
   */
  public RecentLog(long revision, long budgetBytes) {
    this(revision, budgetBytes, ChunkSize.within(budgetBytes));
  }

  /** Creates a log with a given chunk size, so that tests can use small chunks. */
  RecentLog(long revision, long budgetBytes, int chunkBytes) {
    this.budgetBytes = budgetBytes;
    this.chunkBytes = chunkBytes;
    this.lastMain = revision;
    this.published = new RecentView(chunks, revision, -1, 0);
  }

  /**
   * Appends a put and returns its stored record. Revisions and sub revisions must be consecutive.
   */
  public Bytes appendPut(
      Bytes key, long createRevision, long main, int sub, long version, Bytes value, long lease) {
    int kvLength = KeyValueFormat.size(key, createRevision, main, version, value, lease);
    int event = 1 + WireCursor.varintSize(kvLength) + kvLength;
    int frame = 1 + WireCursor.varintSize(event) + event;
    RecentChunk chunk = chunkFor(main, sub, frame);
    byte[] data = chunk.data;
    int at = chunk.used;
    data[at++] = EventFormat.TAG_EVENT;
    at = WireCursor.writeVarint(data, at, event);
    data[at++] = EventFormat.TAG_KV;
    at = WireCursor.writeVarint(data, at, kvLength);
    int header = at - chunk.used;
    KeyValueFormat.write(data, at, key, createRevision, main, version, value, lease);
    enter(chunk, main, sub, false, createRevision == main, header, frame);
    return Bytes.of(data, at, kvLength);
  }

  /** Appends a deletion and returns its stored record, the tombstone. */
  public Bytes appendTombstone(Bytes key, long main, int sub) {
    int stored = KeyValueFormat.size(key, 0, 0, 0, Bytes.EMPTY, 0);
    int kvLength = KeyValueFormat.size(key, 0, main, 0, Bytes.EMPTY, 0);
    int event = 2 + 1 + WireCursor.varintSize(kvLength) + kvLength;
    int frame = 1 + WireCursor.varintSize(event) + event;
    RecentChunk chunk = chunkFor(main, sub, frame);
    byte[] data = chunk.data;
    int at = chunk.used;
    data[at++] = EventFormat.TAG_EVENT;
    at = WireCursor.writeVarint(data, at, event);
    data[at++] = EventFormat.TAG_TYPE;
    data[at++] = 1;
    data[at++] = EventFormat.TAG_KV;
    at = WireCursor.writeVarint(data, at, kvLength);
    int header = at - chunk.used;
    KeyValueFormat.write(data, at, key, 0, main, 0, Bytes.EMPTY, 0);
    enter(chunk, main, sub, true, false, header, frame);
    return Bytes.of(data, at, stored);
  }

  private RecentChunk chunkFor(long main, int sub, int frame) {
    boolean follows = main == lastMain ? sub == lastSub + 1 : main == lastMain + 1 && sub == 0;
    InvariantViolation.check(follows, "records are appended in order, without gaps");
    if (chunks.length > 0) {
      RecentChunk last = chunks[chunks.length - 1];
      if (last.fits(frame)) {
        return last;
      }
    }
    int needed = frame + RecordTable.ROW_BYTES;
    int capacity = needed <= chunkBytes ? chunkBytes : ChunkSize.forLarge(needed);
    RecentChunk chunk = new RecentChunk(capacity, end(), main, sub);
    RecentChunk[] more = Arrays.copyOf(chunks, chunks.length + 1);
    more[chunks.length] = chunk;
    chunks = more;
    heldBytes += chunk.data.length;
    return chunk;
  }

  private void enter(
      RecentChunk chunk,
      long main,
      int sub,
      boolean tombstone,
      boolean creation,
      int header,
      int frame) {
    chunk.enter(main, tombstone, creation, header, frame);
    lastMain = main;
    lastSub = sub;
  }

  /**
   * Returns the position just after the last appended record, even if that record is not published
   * yet.
   */
  public long end() {
    if (chunks.length == 0) {
      return published.end();
    }
    RecentChunk last = chunks[chunks.length - 1];
    return last.startPosition + last.used;
  }

  /**
   * Returns a view that includes unpublished records, so that the apply lane can read its own
   * writes within a batch.
   */
  public RecentView unpublished() {
    return new RecentView(chunks, lastMain, lastSub, end());
  }

  /**
   * Makes the appended records visible to readers. If the log exceeds its memory budget, the oldest
   * flushed chunks are dropped.
   */
  public RecentView publish() {
    drop(true);
    RecentView view = new RecentView(chunks, lastMain, lastSub, end());
    published = view;
    return view;
  }

  /**
   * Drops the oldest flushed chunks while an entry is still being applied, if the log exceeds its
   * memory budget. This may drop part of the current revision. The caller must therefore flush that
   * whole revision before publishing it.
   */
  public void dropUnpublished() {
    drop(false);
  }

  private void drop(boolean wholeRevisions) {
    long flushed = flushedPosition;
    int drop = 0;
    long held = heldBytes;
    // The last chunk stays: it is being written.
    while (drop < chunks.length - 1
        && held > budgetBytes
        && (wholeRevisions ? endOfRevisionsBefore(drop + 1) : chunks[drop + 1].startPosition)
            <= flushed) {
      held -= chunks[drop].data.length;
      chunks[drop].release();
      drop++;
    }
    if (drop > 0) {
      chunks = Arrays.copyOfRange(chunks, drop, chunks.length);
      heldBytes = held;
    }
  }

  /**
   * Returns how far the log must be flushed in order to drop all chunks before chunk {@code c}.
   * Normally this is the start of chunk {@code c}. If a revision straddles that boundary, the whole
   * revision must be flushed. Readers look for a dropped revision in the engine, so a watcher would
   * miss events if the engine had only part of the revision.
   */
  private long endOfRevisionsBefore(int c) {
    RecentChunk chunk = chunks[c];
    if (chunk.firstSub == 0) {
      return chunk.startPosition;
    }
    long main = chunk.firstMain;
    for (int next = c + 1; next < chunks.length && chunks[next].firstMain == main; next++) {
      chunk = chunks[next];
    }
    return chunk.startPosition + chunk.endOf(main);
  }

  /**
   * Drops all records and continues after {@code revision}. Called when a snapshot has been
   * received from another member. The caller must ensure that no flush is running. The dropped
   * records need not be flushed.
   */
  public RecentView restart(long revision) {
    long end = end();
    for (RecentChunk chunk : chunks) {
      chunk.release();
    }
    chunks = new RecentChunk[0];
    heldBytes = 0;
    lastMain = revision;
    lastSub = Integer.MAX_VALUE - 1;
    RecentView view = new RecentView(chunks, revision, -1, end);
    flushedPosition = end;
    published = view;
    return view;
  }

  /** Records that everything before {@code position} is in the engine. */
  public void flushed(long position) {
    InvariantViolation.check(position >= flushedPosition, "the flushed position never decreases");
    flushedPosition = position;
  }

  /** The published records. */
  public RecentView published() {
    return published;
  }

  /** The position up to which the log has been flushed. */
  public long flushedPosition() {
    return flushedPosition;
  }

  /** Returns the log's memory use. Only the apply lane may call this method. */
  public long heldBytes() {
    return heldBytes;
  }

  /** The bytes of published records that have not been flushed. */
  public long unflushedBytes() {
    // Read the flushed position before the published end position, so that the difference cannot be
    // negative.
    long flushed = flushedPosition;
    return Math.max(0, published.end() - flushed);
  }
}
