// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Merges the files whose deleted records RocksDB would keep (decision 062).
 *
 * <p>RocksDB takes each deleted record to be of average size, and looks at its files only when they
 * change. It can therefore keep any amount of garbage. The sweeper samples each table by bytes. If
 * too many samples are garbage, it merges the files that hold them, one key at a time. It keeps no
 * state, so it also finds what was deleted before a restart.
 */
@ThreadSafe
final class GarbageSweeper implements MetricSource {
  private static final int SAMPLES = 100;

  /**
   * Garbage is tolerated up to this many samples, because a merge also rewrites the live records.
   */
  private static final int GARBAGE_SAMPLES_MAX = SAMPLES / 10;

  private static final long GARBAGE_BYTES_MIN = 1 << 20;

  /** Bounds the cost of sampling while deletions keep arriving. */
  private static final long PAUSE_MILLIS = 2000;

  private static final long VIEW_POLL_MILLIS = 100;

  /** Merges the files of all levels that may hold a key. */
  @FunctionalInterface
  interface Merger {
    void merge(ColumnFamilyHandle family, byte[] key) throws RocksDBException;
  }

  private final RocksDB database;
  private final List<ColumnFamilyHandle> families;
  private final Merger merger;
  private final Semaphore requests = new Semaphore(0);
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Semaphore stopped = new Semaphore(0);
  private final LongAdder merges = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** Only the sweeper's thread uses it. */
  private final SplittableRandom random = new SplittableRandom(0);

  GarbageSweeper(RocksDB database, List<ColumnFamilyHandle> families, Merger merger) {
    this.database = database;
    this.families = families;
    this.merger = merger;
    Thread.ofPlatform().daemon().name("rocksdb-sweeper").start(this::work);
  }

  /** Asks for a sweep, because deletions may have reached the files. */
  void request() {
    requests.release();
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
      do {
        requests.acquire();
        requests.drainPermits();
        for (ColumnFamilyHandle family : families) {
          try {
            sweep(new BlockSampler(database, family));
          } catch (RocksDBException | StorageException _) {
            // A failed merge also fails the next commit, and reads report damage themselves.
            failures.increment();
            request();
          }
        }
      } while (pause(PAUSE_MILLIS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      stopped.release();
    }
  }

  private void sweep(BlockSampler table) throws RocksDBException, InterruptedException {
    List<byte[]> garbage = findExcessGarbage(table);
    if (garbage.isEmpty() || !awaitOpenViews()) {
      return;
    }
    for (byte[] key : garbage) {
      if (isRunning() && table.isGarbage(key)) {
        merges.increment();
        merger.merge(table.family(), key);
      }
      if (!table.isGarbage(key)) {
        request(); // The sweep makes progress, and its samples may have missed some files.
      }
    }
  }

  private List<byte[]> findExcessGarbage(BlockSampler table) throws RocksDBException {
    long stride = table.bytes() / SAMPLES;
    if (stride * SAMPLES < GARBAGE_BYTES_MIN) {
      return List.of();
    }
    List<byte[]> garbage = new ArrayList<>();
    for (int i = 0; i < SAMPLES && isRunning(); i++) {
      long offset = i * stride + random.nextLong(stride);
      if (offset >= table.bytes()) {
        request(); // One of RocksDB's own merges has moved the offsets meanwhile.
        break;
      }
      byte[] key = table.keyAt(offset);
      if (table.isGarbage(key)) {
        garbage.add(key);
      }
    }
    boolean isExcess =
        garbage.size() > GARBAGE_SAMPLES_MAX && garbage.size() * stride >= GARBAGE_BYTES_MIN;
    return isExcess ? garbage : List.of();
  }

  /**
   * Waits for the views that may still read the garbage, because a merge would keep it for them.
   * Returns false if the sweeper was stopped.
   */
  private boolean awaitOpenViews() throws RocksDBException, InterruptedException {
    long latest = database.getLatestSequenceNumber();
    do {
      long oldest = database.getLongProperty("rocksdb.oldest-snapshot-sequence");
      if (oldest == 0 || oldest >= latest) {
        return true;
      }
    } while (pause(VIEW_POLL_MILLIS));
    return false;
  }

  private boolean pause(long millis) throws InterruptedException {
    return !stopping.await(millis, TimeUnit.MILLISECONDS);
  }

  private boolean isRunning() {
    return stopping.getCount() > 0;
  }
}
