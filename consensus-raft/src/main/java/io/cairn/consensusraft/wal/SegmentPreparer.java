// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps prepared segments, so that the log does not wait for a file to be created. Creating a file
 * costs as much as a hundred syncs. Also, a sync takes a third less time if the data overwrites
 * allocated blocks instead of extending the file.
 *
 * <p>Segments are created on the background lane, from recycled files or from scratch. If none is
 * ready, the caller's lane creates one; such stalls are counted.
 */
@ThreadSafe
final class SegmentPreparer {
  private static final String PREPARING = "preparing.tmp";
  private static final String SPARE_PREFIX = "spare-";

  /**
   * The number of bytes to write between syncs while filling a new file. A sync of the log also has
   * to wait for the dirty pages of other files, so the new file must not accumulate many dirty
   * pages.
   */
  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * All instances share this buffer, because the memory of a discarded direct buffer is not freed
   * until the next garbage collection.
   */
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK_BYTES).asReadOnlyBuffer();

  private final Disk disk;
  private final WalOptions options;
  private final WalIdentity identity;
  private final Lane background;
  private final EventLog log;

  // The prepared segments, in sequence order. There are at most {@code readyMin} of them. Segments
  // are added under the lock {@code making} and removed by the log.
  private final ConcurrentLinkedQueue<Segment> ready = new ConcurrentLinkedQueue<>();
  // Ensures that at most one refill is queued. The thread that schedules a refill sets the flag,
  // and the refill clears the flag when it begins.
  private final AtomicBoolean refilling = new AtomicBoolean();
  // Written by the log's lane, read by metrics on any thread.
  private final AtomicLong stalls = new AtomicLong();

  // The lock that is held while a segment is created. Normally the background lane creates
  // segments. If none is ready when the log needs one, the log creates the segment itself.
  private final Object making = new Object();
  private final Deque<String> spares = new ArrayDeque<>();

  /** The spare files that are known to be cached in small pages. */
  private final Set<String> advisedSpares = new TreeSet<>();

  /** The segments from this one on are cached in small pages. */
  private long firstAdvised;

  private long nextSequence;
  private boolean closed;

  SegmentPreparer(
      Disk disk, WalOptions options, WalIdentity identity, Lane background, EventLog log) {
    this.disk = disk;
    this.options = options;
    this.identity = identity;
    this.background = background;
    this.log = log;
  }

  /** Whether a file with this name is being recycled or prepared. */
  static boolean owns(String name) {
    return name.equals(PREPARING) || name.startsWith(SPARE_PREFIX);
  }

  /**
   * Takes ownership of the unused segments and the recyclable files that recovery has found. {@code
   * unused} must be in sequence order.
   */
  void adopt(long next, List<Segment> used, List<Segment> unused) throws IOException {
    synchronized (making) {
      nextSequence = next;
      ready.addAll(unused);
      if (!used.isEmpty()) {
        firstAdvised = used.getLast().sequence();
        cacheInSmallPages(used.getLast().path());
      }
      unused.forEach(segment -> cacheInSmallPages(segment.path()));
      disk.remove(path(PREPARING));
      for (String name : disk.list(options.directory())) {
        if (name.startsWith(SPARE_PREFIX)) {
          spares.add(path(name));
        }
      }
    }
  }

  /**
   * Prepares at least {@code count} segments before returning. The remaining segments are prepared
   * in the background.
   */
  void start(int count) throws IOException {
    synchronized (making) {
      while (ready.size() < count) {
        ready.add(make());
      }
    }
    refillLater();
  }

  /** Returns the next prepared segment. The caller takes ownership of it. */
  Segment take() throws IOException {
    Segment segment = ready.poll();
    if (segment == null) {
      synchronized (making) {
        segment = ready.poll();
        if (segment == null) {
          stalls.incrementAndGet();
          segment = make();
        }
      }
    }
    refillLater();
    return segment;
  }

  /** Returns the number of times that the log had to wait for a new segment. */
  long stalls() {
    return stalls.get();
  }

  /** Recycles obsolete segments. The log and all readers must have stopped using them. */
  void recycle(List<Segment> obsolete) {
    background.execute(() -> {
      for (Segment segment : obsolete) {
        try {
          synchronized (making) {
            retire(segment);
          }
        } catch (IOException e) {
          // The other segments still free their space. Recovery accepts the gap that they leave.
          log.warn(
              "cannot recycle a log segment; it occupies space until the next start",
              field("path", segment.path()),
              field("error", String.valueOf(e)));
        }
      }
      refillLater();
    });
  }

  /**
   * Closes the prepared segments. After this call, tasks that are still queued on the background
   * lane do not rename any files.
   */
  void close() throws IOException {
    synchronized (making) {
      closed = true;
      for (Segment segment = ready.poll(); segment != null; segment = ready.poll()) {
        segment.file().close();
      }
    }
  }

  private void refillLater() {
    if (ready.size() < options.readyMin() && refilling.compareAndSet(false, true)) {
      background.execute(this::refill);
    }
  }

  private void refill() {
    refilling.set(false);
    try {
      for (boolean more = true; more; ) {
        synchronized (making) {
          more = !closed && ready.size() < options.readyMin();
          if (more) {
            ready.add(make());
          }
        }
      }
    } catch (IOException e) {
      // A warning is enough, because the WAL creates the segment itself when it needs one. If that
      // attempt also fails, the WAL terminates the process.
      log.warn("cannot prepare a log segment", field("error", String.valueOf(e)));
    }
  }

  private void retire(Segment segment) throws IOException {
    segment.file().close();
    if (closed) {
      return; // The next start recycles this segment during recovery.
    }
    // Limit the number of spare files to {@code readyMin + 1}. More are not needed, because
    // compaction frees old segments about as fast as the log fills new ones.
    if (spares.size() > options.readyMin()) {
      disk.remove(segment.path());
      disk.syncDirectory(options.directory());
      return;
    }
    String spare = path(SPARE_PREFIX + Long.toHexString(segment.sequence()));
    disk.rename(segment.path(), spare);
    // Reusing a file overwrites its headers. If a crash then undid the rename, the log would
    // contain a segment without headers.
    disk.syncDirectory(options.directory());
    spares.add(spare);
    if (segment.sequence() >= firstAdvised) {
      advisedSpares.add(spare);
    }
  }

  private Segment make() throws IOException {
    long sequence = nextSequence;
    String path = path(WalFormat.fileName(sequence));
    String source = recycled();
    if (source == null) {
      source = path(PREPARING);
      disk.remove(source);
      try (DiskFile file = disk.create(source)) {
        zero(file, options.segmentBytes());
      }
    }
    disk.rename(source, path);
    disk.syncDirectory(options.directory());
    if (!advisedSpares.remove(source)) {
      cacheInSmallPages(path);
    }
    DiskFile file = disk.open(path);
    // Advance the sequence number last. If an earlier step fails, the retry then uses the same
    // number and replaces this file. Otherwise the file would remain between two used segments, and
    // the next start would mistake it for a damaged segment.
    nextSequence = sequence + 1;
    return new Segment(sequence, path, file, WalFormat.salt(identity, sequence));
  }

  /**
   * Erases the header of a spare file and returns the file's path. Returns null if no spare file is
   * available.
   */
  private @Nullable String recycled() throws IOException {
    for (String spare = spares.poll(); spare != null; spare = spares.poll()) {
      try (DiskFile file = disk.open(spare)) {
        if (file.size() == options.segmentBytes()) {
          // Only the headers need erasing. The file gets a new sequence number, and checksums are
          // salted with that number, so the old batches will fail their checksums.
          zero(file, WalFormat.FIRST_BATCH);
          return spare;
        }
      }
      disk.remove(spare);
    }
    return null;
  }

  /**
   * Lets the syncs of a segment overlap. This reads the file, so it is done once per file and
   * start.
   */
  private void cacheInSmallPages(String path) {
    try {
      disk.cacheInSmallPages(path);
    } catch (IOException e) {
      log.warn(
          "syncs of a log segment may not overlap, which slows writes on a slow disk",
          field("error", String.valueOf(e)));
    }
  }

  private static void zero(DiskFile file, int length) throws IOException {
    ByteBuffer zeros = ZEROS.duplicate();
    int chunkBytes = Scale.bytes(CHUNK_BYTES);
    for (int at = 0; at < length; at += chunkBytes) {
      zeros.clear().limit(Math.min(chunkBytes, length - at));
      file.write(at, zeros);
      file.sync();
    }
  }

  private String path(String name) {
    return options.directory() + "/" + name;
  }
}
