// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Merges the files whose deleted records RocksDB would keep.
 *
 * <p>RocksDB takes each deleted record to be of average size, and looks at its files only when they
 * change. It can therefore keep any amount of garbage. The sweeper samples each table by bytes. If
 * more samples are garbage than {@link GarbageTolerance} allows, it merges the files that hold
 * them, one key at a time. It stores nothing, so it also finds what was deleted before a restart.
 *
 * <p>The garbage that it tolerates must not count toward the quota, so {@link #liveBytes} leaves it
 * out.
 */
@ThreadSafe
final class GarbageSweeper implements MetricSource {
  /** This many samples determine the garbage to about one percent of the table. */
  private static final int SAMPLES = 400;

  private static final long GARBAGE_BYTES_MIN = 1 << 20;

  /**
   * The distance between consecutive samples, in strides. It is prime to {@link #SAMPLES}, and
   * spreads the first samples over the whole table.
   */
  private static final int SAMPLE_STEP = 247;

  /** Bounds the cost of sampling while deletions keep arriving. */
  private static final long PAUSE_MILLIS = 2000;

  private static final long VIEW_POLL_MILLIS = 100;

  /** Merges the files of all levels that may hold a key. */
  @FunctionalInterface
  interface Merger {
    void merge(ColumnFamilyHandle family, byte[] key) throws RocksDBException;
  }

  private final RocksDB database;
  private final List<Tally> tallies;
  private final Merger merger;
  private final Semaphore requests = new Semaphore(0);
  private final Set<ColumnFamilyHandle> requested = ConcurrentHashMap.newKeySet();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Semaphore stopped = new Semaphore(0);
  private final LongAdder merges = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** Only the sweeper's thread uses it. */
  private final SplittableRandom random = new SplittableRandom(0);

  GarbageSweeper(RocksDB database, List<ColumnFamilyHandle> families, Merger merger) {
    this.database = database;
    this.tallies =
        families.stream().map(each -> new Tally(new BlockSampler(database, each))).toList();
    this.merger = merger;
    Thread.ofPlatform().daemon().name("rocksdb-sweeper").start(this::work);
  }

  /** Asks for a sweep of a table, because deletions may have reached its files. */
  void request(ColumnFamilyHandle family) {
    requested.add(family);
    requests.release();
  }

  /** The size of the current files without the garbage that the sweeper tolerates. */
  long liveBytes() throws RocksDBException {
    long bytes = 0;
    for (Tally tally : tallies) {
      bytes += tally.liveBytes();
    }
    return bytes;
  }

  /** Returns when the sweeper has stopped using the database. Cancel its merges first. */
  void stop() {
    stopping.countDown();
    requests.release();
    stopped.acquireUninterruptibly();
  }

  @Override
  public void collect(MetricSink sink) {
    sink.counter(
            "cairn_rocksdb_sweep_merges_total",
            "Merges that were started to remove deleted records.")
        .add(merges.sum());
    sink.counter(
            "cairn_rocksdb_sweep_failures_total",
            "Attempts to remove deleted records that met a full disk or an unreadable file.")
        .add(failures.sum());
  }

  private void work() {
    try {
      // Until the first request, the sweeper only measures the garbage of earlier runs.
      sweep(false);
      do {
        if (tallies.stream().noneMatch(tally -> tally.isPostponed)) {
          requests.acquire();
        }
        requests.drainPermits();
        sweep(true);
        deleteMergedFiles();
      } while (pause(PAUSE_MILLIS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      stopped.release();
    }
  }

  private void sweep(boolean mayMerge) {
    for (Tally tally : tallies) {
      boolean isOverdue = tally.isPostponed && !tally.tolerance.isResting(System.nanoTime());
      if (mayMerge && !requested.remove(tally.table.family()) && !isOverdue) {
        continue;
      }
      try {
        List<byte[]> garbage = findExcessGarbage(tally);
        if (mayMerge && !garbage.isEmpty() && awaitOpenViews(() -> true)) {
          merge(tally.table, garbage);
        }
      } catch (RocksDBException | StorageException _) {
        // A failed merge also fails the next commit, and reads report damage themselves.
        failures.increment();
        request(tally.table.family());
      }
    }
  }

  /**
   * If a lookup or a sample is the last reader of a merged file, RocksDB keeps that file until the
   * next flush, which an idle store never has. Enabling deletions makes it look for such files.
   */
  private void deleteMergedFiles() {
    try {
      database.disableFileDeletions();
      database.enableFileDeletions();
    } catch (RocksDBException _) {
      failures.increment();
    }
  }

  private void merge(BlockSampler table, List<byte[]> garbage) throws RocksDBException {
    for (byte[] key : garbage) {
      if (isRunning() && table.isGarbage(key)) {
        merges.increment();
        merger.merge(table.family(), key);
      }
      if (!table.isGarbage(key)) {
        // The sweep makes progress, and its samples may have missed some files.
        request(table.family());
      }
    }
  }

  private List<byte[]> findExcessGarbage(Tally tally) throws RocksDBException {
    BlockSampler table = tally.table;
    long bytes = table.fileBytes();
    long end = bytes < GARBAGE_BYTES_MIN ? 0 : table.bytes();
    long stride = end / SAMPLES;
    BlockSampler.Search search = table.search();
    List<byte[]> garbage = new ArrayList<>();
    boolean isCutShort = false;
    long toleratedBytes = tally.tolerance.bytesMax(SAMPLES * stride, System.nanoTime());
    for (int i = 0; i < SAMPLES && stride > 0 && isRunning(); i++) {
      long offset = i * SAMPLE_STEP % SAMPLES * stride + random.nextLong(stride);
      long endNow = table.bytes();
      if (offset >= endNow) {
        request(table.family()); // One of RocksDB's own merges has moved the offsets meanwhile.
        isCutShort = true;
        break;
      }
      if (endNow != end) {
        end = endNow;
        search = table.search();
      }
      byte[] key = search.keyAt(offset);
      if (table.isGarbage(key)) {
        garbage.add(key);
        if (exceeds(garbage.size() * stride, toleratedBytes)) {
          break;
        }
      }
    }
    long garbageBytes = garbage.size() * stride;
    boolean isExcess = exceeds(garbageBytes, toleratedBytes);
    tally.measured(bytes, Math.min(garbageBytes, toleratedBytes));
    if (!isCutShort) {
      tally.tolerance.swept(isExcess, System.nanoTime());
    }
    tally.isPostponed =
        !isExcess && exceeds(garbageBytes, GarbageTolerance.lastingBytes(SAMPLES * stride));
    return isExcess ? garbage : List.of();
  }

  private static boolean exceeds(long garbageBytes, long toleratedBytes) {
    return garbageBytes > toleratedBytes && garbageBytes >= GARBAGE_BYTES_MIN;
  }

  /**
   * Waits for the views that may still read the garbage, because a merge would keep it for them.
   * Returns false if the sweeper was stopped, or {@code keepsWaiting} has become false.
   */
  boolean awaitOpenViews(BooleanSupplier keepsWaiting) throws RocksDBException {
    long latest = database.getLatestSequenceNumber();
    do {
      long oldest = database.getLongProperty("rocksdb.oldest-snapshot-sequence");
      if (oldest == 0 || oldest >= latest) {
        return true;
      }
    } while (keepsWaiting.getAsBoolean() && pause(VIEW_POLL_MILLIS));
    return false;
  }

  private boolean pause(long millis) {
    try {
      return !stopping.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isRunning() {
    return stopping.getCount() > 0;
  }

  /** The tolerated garbage of one table. */
  private static final class Tally {
    private final BlockSampler table;
    // Only the sweeper's thread uses these two fields.
    private final GarbageTolerance tolerance = new GarbageTolerance();

    /** Whether garbage awaits the end of the table's rest. */
    private boolean isPostponed;

    private long fileBytes;
    private long garbageBytes;

    Tally(BlockSampler table) {
      this.table = table;
    }

    synchronized void measured(long files, long garbage) {
      fileBytes = files;
      garbageBytes = garbage;
    }

    /** If the files have shrunk since the last call, a merge has removed that much garbage. */
    synchronized long liveBytes() throws RocksDBException {
      long now = table.fileBytes();
      measured(now, Math.max(0, garbageBytes - Math.max(0, fileBytes - now)));
      return now - garbageBytes;
    }
  }
}
