// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Scale;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the image of the key index up to date, within bounds on disk space, write rate and
 * processor time.
 *
 * <p>The store's <em>scan cost</em> determines when an image is written. The cost is an estimate of
 * how long startup would take without an image. One unit of cost is the time to read one byte from
 * the engine, about a nanosecond. A store with a low cost has no image. Any other store gets a
 * first image, and then a new one whenever the cost has grown by a certain fraction. An image is
 * also due after a compaction. Bringing the old image up to date requires records from the engine,
 * and the next compaction may remove those records.
 *
 * <p><b>Threads.</b> The work runs on a dedicated lane, in steps. The lock of this object lets
 * {@link #stop} take over between two steps.
 */
@ThreadSafe
public final class ImageKeeper {
  /**
   * The estimated time to rebuild one byte of the key index at startup, in nanoseconds. A short key
   * occupies 16 bytes in the index, and takes about 500 ns to load.
   */
  private static final long COST_PER_INDEX_BYTE = 32;

  /**
   * The minimum scan cost, in MiB, at which a store gets an image. The image is removed when the
   * cost falls to half of this.
   */
  private static final int COST_MIN_MIB = 256;

  /**
   * A new image is written only after the scan cost has grown by 1/64 of its current value, and by
   * at least {@link #GROWTH_MIN_MIB}.
   */
  private static final long GROWTH_DIVISOR = 64;

  private static final int GROWTH_MIN_MIB = 32;

  /**
   * The disk space that must remain free after an image is written. The log and the engine have
   * priority over the image.
   */
  private static final long FREE_BYTES_MIN = 256L << 20;

  private static final long CHECK_NANOS = 2_000_000_000L;

  /** The minimum pause between writing one image and the next. */
  private static final long PAUSE_NANOS_MIN = 10_000_000_000L;

  /**
   * The pause after an image has been written, in nanoseconds per byte of the image. The pause
   * limits the average write rate to 8 MB per second.
   */
  private static final long PAUSE_NANOS_PER_BYTE = 125;

  /**
   * The pause after writing an image, as a multiple of the time spent writing it. This limits image
   * writing to 2 % of one thread. {@link #PAUSE_NANOS_PER_BYTE} alone is not enough, because keys
   * with long histories are slow to encode.
   */
  private static final int PAUSE_FACTOR = 49;

  private static final long FAILURE_PAUSE_NANOS = 300_000_000_000L;

  /**
   * The number of frames written per step. The image is synced after each step. A concurrent sync
   * of the log therefore waits for at most this many frames to reach the disk.
   */
  private static final int FRAMES_PER_STEP = 2;

  private record Subject(StateStore store, ImageLocation location) {}

  @FunctionalInterface
  private interface Work {
    void run() throws IOException;
  }

  private final StatePublisher states;
  private final EngineFlusher flusher;
  private final Scheduler scheduler;
  private final Lane lane;
  private final TimeSource time;
  private final EventLog log;
  private final Disk disk;

  // The store whose index is saved, and the location of its image. The apply lane replaces this
  // value when a snapshot is installed, and this class's lane reads it.
  private volatile Subject subject;

  // Guarded by this.
  private @Nullable ImageHeader image;
  private @Nullable ImageWriter writer;
  private long pausedUntilNanos;
  private long writingNanos;
  private boolean isStopped;

  /**
   * Creates a keeper that maintains the key index image for the published store.
   *
   * @param home holds the member's engines, and must provide a location for images
   * @param loaded the image from which the index was loaded; null if there is none
   */
  public ImageKeeper(
      EngineHome home,
      ImageLoader.@Nullable Loaded loaded,
      StatePublisher states,
      EngineFlusher flusher,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    this.states = states;
    this.flusher = flusher;
    this.scheduler = scheduler;
    this.lane = scheduler.lane("index-image");
    this.time = time;
    this.log = log;
    this.subject = new Subject(states.state().store(), home.imageLocation().orElseThrow());
    this.disk = subject.location().disk();
    this.image = loaded == null ? null : loaded.header();
    this.pausedUntilNanos = time.nanos();
    states.listen((before, after) -> {
      if (after.store() != before.store()) {
        subject = new Subject(after.store(), home.imageLocation().orElseThrow());
      }
    });
  }

  /** Starts to check periodically whether an image is due. */
  public void start() {
    after(Scale.nanos(CHECK_NANOS), this::check);
  }

  /**
   * Stops the periodic work, and writes an image if one is due. All applied entries must already
   * have been written to the engine. This last image is not synced: if a crash loses part of it,
   * the checksums reveal the damage.
   */
  public synchronized void stop() {
    isStopped = true;
    attempt(() -> {
      discard();
      removeIfUseless();
      ImageWriter last = beginIfDue();
      if (last != null) {
        ImageWriter.Progress progress = writeFrames(last, Integer.MAX_VALUE);
        complete(last, progress == ImageWriter.Progress.COMPLETE ? last.writeHeader() : null);
      }
    });
  }

  private void check() throws IOException {
    start();
    if (writer == null) {
      removeIfUseless();
      ImageWriter next = time.nanos() - pausedUntilNanos >= 0 ? beginIfDue() : null;
      if (next != null) {
        step(next);
      }
    }
  }

  private void removeIfUseless() throws IOException {
    ImageHeader present = image;
    if (present != null
        && (!present.owner().equals(subject.location().owner())
            || present.isOvertakenBy(states.state().compactRevision())
            || scanCost() < scaled(COST_MIN_MIB) / 2
            || !hasSpaceFor(0))) {
      image = null;
      ImageLoader.remove(disk, log);
    }
  }

  private @Nullable ImageWriter beginIfDue() throws IOException {
    Subject current = subject;
    State state = states.state();
    long cost = scanCost();
    if (state.store() == current.store()
        && isDue(state, cost)
        && isFreed(state)
        && hasSpaceFor(state.store().index().publishedBytes())) {
      writer = new ImageWriter(states, state, current.location(), cost);
    }
    return writer;
  }

  private boolean isDue(State state, long cost) {
    ImageHeader present = image;
    return cost >= scaled(COST_MIN_MIB)
        && (present == null
            || present.compacted() != state.compactRevision()
            || cost - present.scanCost()
                >= Math.max(scaled(GROWTH_MIN_MIB), cost / GROWTH_DIVISOR));
  }

  /** Whether all compacted records have been freed from both the index and the engine. */
  private static boolean isFreed(State state) {
    try (StorageView view = state.store().tryView()) {
      return view != null && StoredNumbers.of(view).compacted() == state.compactRevision();
    }
  }

  private long scanCost() {
    return flusher.engine().size().inUseBytes()
        + COST_PER_INDEX_BYTE * states.state().store().index().publishedBytes();
  }

  /**
   * Converts a scan cost from MiB to bytes. In the simulator, the cost is also scaled down twice.
   * Scaling it once would leave it too high for a simulated index, which has only a few pages.
   */
  private static long scaled(int mebibytes) {
    return Scale.bytes((long) Scale.count(mebibytes) << 20);
  }

  private boolean hasSpaceFor(long bytes) throws IOException {
    return disk.freeBytes() - bytes >= Scale.bytes(FREE_BYTES_MIN);
  }

  /**
   * Writes and syncs a batch of frames. The next batch starts after a pause of the same duration,
   * so that other writers can use the disk.
   */
  private void step(ImageWriter current) throws IOException {
    long begunNanos = time.nanos();
    ImageWriter.Progress progress = writeFrames(current, FRAMES_PER_STEP);
    writingNanos += time.nanos() - begunNanos;
    switch (progress) {
      case MORE -> {
        current.sync();
        after(time.nanos() - begunNanos, () -> step(current));
      }
      case COMPLETE -> {
        // Flush the engine durably first. Otherwise a crash could leave the image ahead of the
        // engine, and such an image is useless.
        var _ = flusher.flushDurably().thenRun(() -> after(0, () -> finish(current)));
      }
      case OBSOLETE -> discard();
    }
  }

  private ImageWriter.Progress writeFrames(ImageWriter current, int frames) throws IOException {
    ImageWriter.Progress progress = ImageWriter.Progress.MORE;
    for (int i = 0; i < frames && progress == ImageWriter.Progress.MORE; i++) {
      if (!hasSpaceFor(0)) {
        throw new IOException("the disk is nearly full");
      }
      progress = current.writeFrame();
    }
    return progress;
  }

  private void finish(ImageWriter current) throws IOException {
    ImageHeader header = current.writeHeader();
    current.sync();
    complete(current, header);
  }

  private void complete(ImageWriter current, @Nullable ImageHeader header) throws IOException {
    if (header == null) {
      discard();
      return;
    }
    current.rename();
    image = header;
    endWriting(current);
    log.info(
        "saved an image of the key index",
        field("image-rev", header.from()),
        field("size-bytes", current.bytes()));
  }

  private void discard() throws IOException {
    ImageWriter current = writer;
    if (current != null) {
      endWriting(current);
      current.discard();
    }
  }

  private void endWriting(ImageWriter current) {
    writer = null;
    long pause = Math.max(current.bytes() * PAUSE_NANOS_PER_BYTE, writingNanos * PAUSE_FACTOR);
    pausedUntilNanos = time.nanos() + Scale.nanos(Math.max(PAUSE_NANOS_MIN, pause));
    writingNanos = 0;
  }

  private void after(long delayNanos, Work work) {
    var _ = scheduler.after(delayNanos, lane, () -> runUnlessStopped(work));
  }

  private synchronized void runUnlessStopped(Work work) {
    if (!isStopped) {
      attempt(work);
    }
  }

  /**
   * Runs {@code work}. If it fails, this method logs a warning and discards the unfinished image.
   * Other components are responsible for reporting engine failures.
   */
  private void attempt(Work work) {
    try {
      work.run();
    } catch (IOException | StorageException failure) {
      log.warn(
          "cannot save an image of the key index, so the next start may take longer; check the"
              + " disk",
          field("path", ImageLocation.TEMPORARY),
          field("error", String.valueOf(failure.getMessage())));
      if (writer != null) {
        attempt(this::discard);
      }
      pausedUntilNanos = time.nanos() + Scale.nanos(FAILURE_PAUSE_NANOS);
    }
  }
}
