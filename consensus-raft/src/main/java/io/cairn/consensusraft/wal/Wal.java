// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/**
 * An open write-ahead log.
 *
 * <p>{@link #append} adds records to a buffer, and {@link #sync} flushes the buffer with one write
 * and one sync. Everything before a completed sync survives a power failure. Later writes may be
 * cut off at any point.
 *
 * <p><b>Threads.</b> Only one thread, the log lane, uses the log at a time. <b>Failure.</b> An
 * {@link IOException} is fatal: the content of the disk is unknown, and the process must exit.
 */
@OnLane("log")
public final class Wal implements AutoCloseable {
  /** The maximum number of {@linkplain #beginSync concurrent syncs}. */
  public static final int SYNCS_MAX = 6;

  private static final int PAGE_BYTES = 4096;
  private static final byte[] PADDING = new byte[PAGE_BYTES];

  // The size of the write buffer. Data that exceeds the buffer takes several writes, followed by
  // one sync.
  private static final int BUFFER_BYTES = 4 << 20;
  private static final int INITIAL_BUFFER_BYTES = 256 << 10;

  private final WalOptions options;
  private final WalIdentity identity;
  private final SegmentPreparer preparer;
  private final BatchWriter writer = new BatchWriter(Scale.bytes(INITIAL_BUFFER_BYTES));
  private final SyncHandles handles;
  private final RunIndex runs;
  private RecoveredLog recovered;

  /** The segments in use, oldest first. New records go to the last segment. */
  private final Deque<Segment> segments = new ArrayDeque<>();

  /**
   * Segments that a compaction has removed from the log. They are kept until the compaction's
   * record is durable.
   */
  private final List<Segment> obsolete = new ArrayList<>();

  /** The offset of the next write in the current segment. Buffered bytes are not counted. */
  private long offset;

  /** The offset in the current segment at which the buffered batch will be written. */
  private long batchOffset;

  private final LongAdder writtenBytes = new LongAdder();

  private boolean batchOpen;
  private boolean unsynced;
  private boolean sealed;
  private int chain;
  private Position durable;
  private HardState hardState;

  /** The commit index that will be stored in the header of the buffered batch. */
  private long commit;

  private long cutIndex;
  private long cutTerm;
  private Configuration configuration;

  private Wal(
      Disk disk,
      WalOptions options,
      WalIdentity identity,
      SegmentPreparer preparer,
      WalRecovery recovery,
      RecoveredLog recovered) {
    this.handles = new SyncHandles(disk);
    this.options = options;
    this.identity = identity;
    this.preparer = preparer;
    this.recovered = recovered;
    this.runs = recovery.runs();
    this.segments.addAll(recovery.usedSegments());
    this.offset = recovery.end().offset();
    this.chain = recovery.chain();
    this.durable = recovery.end();
    this.hardState = recovered.hardState();
    this.commit = hardState.commit();
    this.cutIndex = recovered.cutIndex();
    this.cutTerm = recovered.cutTerm();
    Configuration recorded = recovered.configuration();
    this.configuration = recorded == null ? Configuration.EMPTY : recorded;
  }

  /**
   * Opens the log, and loads the content of all entries with an index greater than {@code after}.
   */
  public static Wal open(
      Disk disk,
      WalOptions options,
      WalIdentity identity,
      Lane background,
      EventLog log,
      long after)
      throws IOException {
    return open(disk, options, identity, background, log, after, Long.MAX_VALUE);
  }

  /**
   * Opens the log, and creates it if there is none.
   *
   * @param background the lane that prepares segments
   * @param after the index after which entries are needed
   * @param contentBytesMax how many bytes of entries to load into memory. Beyond this limit, a
   *     command's content stays on disk and must be read on demand
   * @throws WalDamagedException if data that had been durable is missing
   */
  public static Wal open(
      Disk disk,
      WalOptions options,
      WalIdentity identity,
      Lane background,
      EventLog log,
      long after,
      long contentBytesMax)
      throws IOException {
    disk.createDirectories(options.directory());
    // An earlier run of the process may have created directory entries that are not durable yet.
    int parent = options.directory().lastIndexOf('/');
    if (parent > 0) {
      disk.syncDirectory(options.directory().substring(0, parent));
    }
    disk.syncDirectory(options.directory());
    SegmentPreparer preparer = new SegmentPreparer(disk, options, identity, background, log);
    WalRecovery recovery = new WalRecovery(disk, options, identity, after, contentBytesMax);
    boolean isOpen = false;
    try {
      RecoveredLog recovered = recovery.run();
      preparer.adopt(
          recovery.highestSequence() + 1, recovery.usedSegments(), recovery.unusedSegments());
      preparer.start(1);
      isOpen = true;
      return new Wal(disk, options, identity, preparer, recovery, recovered);
    } finally {
      if (!isOpen) {
        preparer.close();
        recovery.close();
      }
    }
  }

  /**
   * Returns the index of the last compacted entry, or 0 if there is none. This method only inspects
   * the log, and does not leave it open.
   *
   * @throws WalDamagedException if data that had been durable is missing
   */
  public static long begin(Disk disk, WalOptions options, WalIdentity identity) throws IOException {
    try (WalRecovery recovery = new WalRecovery(disk, options, identity, Long.MAX_VALUE, 0)) {
      return recovery.run().cutIndex();
    }
  }

  /** Whether {@code directory} contains a segment. This is true once the log has been opened. */
  public static boolean exists(Disk disk, String directory) throws IOException {
    return disk.list(directory).stream().anyMatch(name -> name.endsWith(WalFormat.SUFFIX));
  }

  /** Whether {@code name} is the name of a file that the log manages in its directory. */
  public static boolean owns(String name) {
    // etcd's segments have the same suffix, and must never be moved or deleted.
    return name.matches("\\p{XDigit}+" + Pattern.quote(WalFormat.SUFFIX))
        || SegmentPreparer.owns(name);
  }

  /** The content of the log when it was opened. */
  public RecoveredLog recovered() {
    return recovered;
  }

  /**
   * Releases the {@linkplain #recovered recovered} entries. Call this method after reading them, or
   * they stay in memory for as long as the member runs. After a crash they can take tens of
   * megabytes.
   */
  public void releaseRecovered() {
    recovered = recovered.withoutEntries();
  }

  /** Buffers entries and hard state. They are durable after the next {@link #sync}. */
  public void append(Persist persist) throws IOException {
    SnapshotPoint snapshot = persist.snapshot();
    HardState state = persist.hardState();
    boolean stateChanged = state.term() != hardState.term() || state.vote() != hardState.vote();
    // If the request has neither a snapshot nor entries, its purpose is to record the commit index.
    boolean recordsCommit = snapshot == null && persist.entries().isEmpty();
    InvariantViolation.check(
        persist.truncateFrom() == 0 || !persist.entries().isEmpty(),
        "persisted entries are truncated only when others replace them");
    hardState = state;
    if (stateChanged || recordsCommit) {
      addState();
    }
    if (snapshot != null || replaces(persist.entries())) {
      // Write the buffered batch before updating the commit index. The new index may refer to
      // replacement entries that are not written yet. If this batch carried the new index and a
      // crash followed, recovery would treat the old entries as committed and apply them.
      write();
    }
    commit = state.commit();
    if (snapshot != null) {
      takeSnapshot(snapshot);
    }
    for (Entry entry : persist.entries()) {
      Bytes payload = entry.payload();
      add(entry.kind().code(), entry.format(), entry.flags(), entry.term(), entry.index(), payload);
    }
  }

  /** Writes the buffer, without making it durable. */
  public void write() throws IOException {
    if (!batchOpen) {
      return;
    }
    batchOpen = false;
    Segment segment = current();
    chain = writer.finish(segment.salt(), batchOffset, durable, commit, chain);
    int length = writer.buffer().remaining();
    writer.appendZeros(PADDING, restOfNewPage(offset + length));
    segment.file().write(offset, writer.buffer());
    offset += length;
    writtenBytes.add(length);
    unsynced = true;
  }

  /**
   * Returns what is left of the page in which a write ends, if no earlier write has reached that
   * page. The system would read an uncached page from the disk in order to change a part of it.
   */
  private int restOfNewPage(long end) {
    int page = Scale.bytes(PAGE_BYTES);
    long pageEnd = Math.ceilDiv(end, page) * page;
    return pageEnd - page < offset ? 0 : (int) (pageEnd - end);
  }

  /** Writes the buffer and makes it durable. */
  public void sync() throws IOException {
    write();
    if (unsynced) {
      current().file().sync();
      unsynced = false;
      durable = new Position(current().sequence(), offset);
    }
    if (!obsolete.isEmpty()) {
      preparer.recycle(List.copyOf(obsolete));
      obsolete.clear();
    }
  }

  /**
   * Writes the buffer, and returns a task that syncs the file. Another thread runs the task. The
   * log must not be empty.
   *
   * @param slot a number below {@link #SYNCS_MAX} that is not in use by another sync
   */
  public PendingSync beginSync(int slot) throws IOException {
    fillPage();
    write();
    if (!obsolete.isEmpty()) {
      sync();
    }
    return new PendingSync(handles.of(current(), slot), new Position(current().sequence(), offset));
  }

  /** Notes that a sync has completed, so that later batches can record the new durable position. */
  public void synced(PendingSync completed) {
    if (completed.end().compareTo(durable) > 0) {
      durable = completed.end();
    }
  }

  /**
   * Pads the open batch to a page boundary, so that its sync can overlap with the next batch's
   * sync. The operating system serializes writes to the same page, so two batches that shared a
   * page would be synced one after the other.
   */
  private void fillPage() {
    long end = offset + writer.size();
    int page = Math.max(WalFormat.FRAME_HEADER_BYTES, Scale.bytes(PAGE_BYTES));
    int length = Math.floorMod(-(end + WalFormat.FRAME_HEADER_BYTES), page);
    if (batchOpen
        && end % page != 0
        && end + WalFormat.frameBytes(length) <= options.segmentBytes()) {
      writer.add(WalFormat.SEAL, (byte) 0, (byte) 0, hardState.term(), 0, PADDING, 0, length);
    }
  }

  /**
   * Syncs the log and appends a seal record, which marks the whole log as durable. Does nothing if
   * the log is already sealed.
   *
   * @param commitIndex the current commit index
   */
  public void seal(long commitIndex) throws IOException {
    if (sealed || segments.isEmpty()) {
      return;
    }
    sync();
    commit = commitIndex;
    add(WalFormat.SEAL, (byte) 0, (byte) 0, hardState.term(), 0, Bytes.EMPTY);
    sync();
    sealed = true;
  }

  /**
   * Compacts the log: removes whole segments in which every entry is at or below {@code index}. The
   * next {@link #sync} makes the compaction durable and recycles the segments.
   *
   * @param membership the configuration in force, to be recorded
   * @return the last index that is no longer in the log
   */
  public long cut(long index, Configuration membership) throws IOException {
    // A snapshot may have replaced the log after the caller decided to compact. Do nothing in that
    // case, so that the caller's older membership does not overwrite the snapshot's.
    if (segments.isEmpty() || index < cutIndex) {
      return cutIndex;
    }
    long keepFrom = keptFrom(index);
    if (keepFrom == segments.getFirst().sequence()) {
      return cutIndex;
    }
    // The entries buffered so far belong to the current segment.
    write();
    long newCut = Math.max(cutIndex, runs.firstFrom(keepFrom) - 1);
    cutTerm = termAt(newCut);
    cutIndex = newCut;
    configuration = membership;
    runs.removeBefore(keepFrom);
    while (segments.getFirst().sequence() < keepFrom) {
      obsolete.add(segments.removeFirst());
    }
    addBase();
    return cutIndex;
  }

  /**
   * Returns the index at which to compact the log. After that compaction, the remaining segments
   * take about {@code bytes} bytes.
   */
  public long endBefore(long bytes) {
    if (segments.isEmpty()) {
      return cutIndex;
    }
    return runs.firstFrom(current().sequence() - bytes / options.segmentBytes()) - 1;
  }

  /** The last index that was compacted away. */
  public long cutIndex() {
    return cutIndex;
  }

  /** Returns the index of the last entry, or {@link #cutIndex} if the log is empty. */
  public long lastIndex() {
    return runs.last(cutIndex);
  }

  /**
   * Returns the term of the entry at {@code index}. That entry must be in the log or be the last
   * compacted entry.
   */
  public long termAt(long index) throws IOException {
    if (index == cutIndex) {
      return cutTerm;
    }
    return read(index, 1).getFirst().term();
  }

  /**
   * Reads entries, starting at index {@code from}, until their total size exceeds {@code bytesMax}.
   * At least one entry is returned.
   *
   * @throws IllegalArgumentException if the log does not hold {@code from}
   */
  public List<Entry> read(long from, long bytesMax) throws IOException {
    if (from <= cutIndex || from > lastIndex()) {
      throw new IllegalArgumentException(
          "cannot read entry %d: the log holds entries %d to %d"
              .formatted(from, cutIndex + 1, lastIndex()));
    }
    write();
    return new WalReader(segments).read(runs.from(from), from, bytesMax);
  }

  /** The bytes written since the log was opened. */
  @OnLane("any")
  public long writtenBytes() {
    return writtenBytes.sum();
  }

  /** Returns the number of times that a write had to wait for a new segment. */
  public long stalls() {
    return preparer.stalls();
  }

  /** Closes the files. Writes since the last sync may be lost. */
  @Override
  public void close() throws IOException {
    preparer.close();
    handles.close();
    segments.addAll(obsolete);
    for (Segment segment : segments) {
      segment.file().close();
    }
  }

  private boolean replaces(List<Entry> entries) {
    return !entries.isEmpty() && entries.getFirst().index() <= runs.last(0);
  }

  /**
   * Records a snapshot. The caller must already have written the open batch, so that entries before
   * and after the snapshot never share a batch.
   */
  private void takeSnapshot(SnapshotPoint snapshot) throws IOException {
    cutIndex = snapshot.index();
    cutTerm = snapshot.term();
    configuration = snapshot.configuration();
    add(
        WalFormat.SNAPSHOT,
        (byte) 0,
        (byte) 0,
        snapshot.term(),
        snapshot.index(),
        Bytes.of(WalFormat.encode(configuration)));
    runs.clear();
    while (segments.size() > 1) {
      obsolete.add(segments.removeFirst());
    }
  }

  private void addState() throws IOException {
    add(WalFormat.STATE, (byte) 0, (byte) 0, hardState.term(), hardState.vote(), Bytes.EMPTY);
  }

  private void addBase() throws IOException {
    Bytes membership = Bytes.of(WalFormat.encode(configuration));
    add(WalFormat.BASE, (byte) 0, (byte) 0, cutTerm, cutIndex, membership);
  }

  private void add(int kind, byte format, byte flags, long term, long index, Bytes payload)
      throws IOException {
    int size = WalFormat.frameBytes(payload.length());
    boolean entry = WalFormat.isEntry(kind);
    // If this entry replaces an earlier one, start a new batch. With two entries for the same index
    // in one batch, a reader could pick the wrong one.
    boolean replaces = entry && index <= runs.last(index - 1);
    if (batchOpen
        && (replaces
            || offset + writer.size() + size > options.segmentBytes()
            || writer.size() + size > Scale.bytes(BUFFER_BYTES))) {
      write();
    }
    if (!batchOpen) {
      openBatch(size);
    }
    if (entry) {
      runs.add(new Position(current().sequence(), batchOffset), index);
    }
    writer.add(
        kind, format, flags, term, index, payload.array(), payload.offset(), payload.length());
    sealed = false;
  }

  private void openBatch(int firstFrame) throws IOException {
    batchOpen = true;
    if (!segments.isEmpty()
        && offset + WalFormat.BATCH_HEADER_BYTES + firstFrame <= options.segmentBytes()) {
      batchOffset = offset;
      writer.begin();
      if (offset == WalFormat.FIRST_BATCH) {
        // Write the segment's initial records again, because its first batch was torn.
        addBase();
        addState();
      }
      return;
    }
    Segment next = preparer.take();
    Segment previous = segments.peekLast();
    segments.addLast(next);
    Position end = Position.NOWHERE;
    if (previous != null) {
      end = new Position(previous.sequence(), offset);
      // Mark the previous segment as having a successor. Without the mark, recovery could not
      // detect that the newest segment files are missing.
      SegmentHeader.markContinued(previous);
      // A segment may be used only if all earlier segments are durable; otherwise a crash could
      // leave a gap.
      previous.file().sync();
      durable = end;
    }
    offset = 0;
    batchOffset = WalFormat.FIRST_BATCH;
    writer.begin(
        new SegmentHeader(identity, next.sequence(), end, chain, runs.last(cutIndex), false));
    addBase();
    addState();
    InvariantViolation.check(
        writer.size() + firstFrame <= options.segmentBytes(), "an entry fits into a segment");
  }

  private Segment current() {
    return segments.getLast();
  }

  /**
   * Returns the sequence number of the oldest segment that would survive a compaction up to {@code
   * index}.
   */
  private long keptFrom(long index) {
    long keep = current().sequence();
    for (RunIndex.Run run : runs.from(index + 1)) {
      keep = Math.min(keep, run.position.sequence());
    }
    return keep;
  }
}
