// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.EngineLifecycle;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Bytes;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** A storage engine backed by a RocksDB database, with one column family per table. */
final class RocksDbEngine implements StorageEngine, MetricSource {
  /**
   * The upper bound of an open-ended range. It sorts after every key, since keys have at most 255
   * bytes.
   */
  static final byte[] ABOVE_ALL_KEYS = new byte[StorageOptions.KEY_BYTES_MAX + 1];

  /**
   * A write batch that has grown beyond this size is freed instead of being reused for the next
   * commit.
   */
  private static final long BATCH_KEPT_BYTES_MAX = 16 << 20;

  /**
   * The disk space that a manual RocksDB compaction must leave free for commits and the consensus
   * log.
   */
  private static final long MERGE_RESERVE_BYTES = 32 << 20;

  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(10);

  static {
    Arrays.fill(ABOVE_ALL_KEYS, (byte) 0xff);
  }

  private final Path directory;

  /**
   * Locks the directory. RocksDB's own lock is not enough: it lets a process open the same
   * directory twice by using two different paths.
   */
  private final DirectoryLock lock;

  private final NativeDirectoryName name;
  private final RocksDbSettings settings;
  private final RocksDB database;
  private final List<ColumnFamilyHandle> allFamilies;
  private final Map<Table, ColumnFamilyHandle> families;
  private final EngineLifecycle lifecycle = new EngineLifecycle(this::free);

  /** Held while {@link #reclaim} runs, so that closing the engine can wait for it to finish. */
  private final ReentrantLock reclaiming = new ReentrantLock();

  /** Guarded by the write lock. */
  private WriteBatch batch = new WriteBatch();

  /**
   * The tables that the next barrier sweeps. The first sweeps all, for the garbage of earlier runs.
   * Guarded by the write lock.
   */
  private final Set<Table> withDeletions;

  private final GarbageSweeper sweeper;

  private RocksDbEngine(
      Path directory,
      DirectoryLock lock,
      NativeDirectoryName name,
      RocksDbSettings settings,
      RocksDB database,
      List<ColumnFamilyHandle> allFamilies,
      Map<Table, ColumnFamilyHandle> families) {
    this.directory = directory;
    this.lock = lock;
    this.name = name;
    this.settings = settings;
    this.database = database;
    this.allFamilies = allFamilies;
    this.families = families;
    this.withDeletions = new HashSet<>(families.keySet());
    this.sweeper =
        new GarbageSweeper(
            database, allFamilies, (family, key) -> merge(family, key, key, settings.merges));
  }

  static RocksDbEngine open(StorageOptions options) {
    DirectoryLock lock = DirectoryLock.acquire(options.directory());
    boolean complete = false;
    NativeDirectoryName name = null;
    try {
      name = NativeDirectoryName.open(options.directory());
      RocksDbDirectory.check(options.directory(), name, options.tables());
      RocksDbEngine opened = open(options, lock, name);
      complete = true;
      return opened;
    } finally {
      if (!complete) {
        if (name != null) {
          name.close();
        }
        lock.close();
      }
    }
  }

  private static RocksDbEngine open(
      StorageOptions options, DirectoryLock lock, NativeDirectoryName name) {
    Path directory = options.directory();
    RocksDbSettings settings =
        new RocksDbSettings(options.memoryBytesMax(), options.openFilesMax());
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    // RocksDB requires a column family of this name; it stays empty.
    Table unused = new Table("default", Table.KeyOrder.ANY);
    descriptors.add(
        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, settings.columnFamily(unused)));
    for (Table table : options.tables()) {
      descriptors.add(
          new ColumnFamilyDescriptor(table.name().getBytes(UTF_8), settings.columnFamily(table)));
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try {
      RocksDB database = RocksDB.open(settings.database, name.text(), descriptors, handles);
      Map<Table, ColumnFamilyHandle> families = new LinkedHashMap<>();
      for (int i = 0; i < options.tables().size(); i++) {
        families.put(options.tables().get(i), handles.get(i + 1));
      }
      return new RocksDbEngine(directory, lock, name, settings, database, handles, families);
    } catch (RocksDBException e) {
      settings.close();
      throw RocksDbFailures.of("open the store", directory, e);
    }
  }

  @Override
  public StorageView view() {
    return lifecycle.view(() -> new RocksDbView(this, database));
  }

  @Override
  public void commit(List<Mutation> mutations) {
    lifecycle.write("commit", () -> apply(mutations));
  }

  private void apply(List<Mutation> mutations) {
    try {
      for (Mutation mutation : mutations) {
        add(mutation);
      }
      write();
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("commit", directory, e);
    } finally {
      clearBatch();
    }
  }

  /**
   * Writes the batch. RocksDB's background writes are normally rate-limited. If RocksDB would stall
   * this batch, the limit is turned off until the next barrier. Otherwise the limit would slow down
   * a snapshot installation or a restore.
   */
  private void write() throws RocksDBException {
    try {
      database.write(settings.writesWithoutStall, batch);
    } catch (RocksDBException e) {
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
        throw e;
      }
      settings.limitBackgroundWrites(false);
      database.write(settings.writes, batch);
    }
  }

  /**
   * Adds a mutation to the write batch. RocksDB copies keys and values, and accepts only whole
   * arrays. Encoding the batch in Java instead would tie this code to RocksDB's batch format. It
   * would also gain little: a put takes 0.4 microseconds, and only 5% of that would be saved.
   */
  private void add(Mutation mutation) throws RocksDBException {
    ColumnFamilyHandle family = family(mutation.table());
    if (!(mutation instanceof Mutation.Put)) {
      withDeletions.add(mutation.table());
    }
    switch (mutation) {
      case Mutation.Put put -> batch.put(family, array(put.key()), array(put.value()));
      case Mutation.Delete delete -> batch.delete(family, array(delete.key()));
      case Mutation.DeleteRange range -> {
        if (range.to().isEmpty()) {
          batch.deleteRange(family, array(range.from()), ABOVE_ALL_KEYS);
        } else if (range.from().compareTo(range.to()) < 0) {
          batch.deleteRange(family, array(range.from()), array(range.to()));
        }
      }
    }
  }

  private void clearBatch() {
    if (batch.getDataSize() > BATCH_KEPT_BYTES_MAX) {
      batch.close();
      batch = new WriteBatch();
    } else {
      batch.clear();
    }
  }

  @Override
  public void barrier() {
    try {
      lifecycle.write("barrier", this::flush);
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("make commits durable", directory, e);
    }
  }

  /**
   * Flushes all column families, and waits until the new files and the manifest are synced.
   *
   * <p>If an automatic flush is still in progress, RocksDB 11.8 may return too early from a flush
   * of several families, because it compares write buffer ids across different families. So each
   * family that still has a buffer to flush is flushed again separately. The families stay
   * consistent, because nothing is committed between the two flushes.
   */
  private void flush() throws RocksDBException {
    database.flush(settings.flushes, allFamilies);
    for (ColumnFamilyHandle family : allFamilies) {
      while (database.getLongProperty(family, "rocksdb.num-immutable-mem-table") > 0) {
        database.flush(settings.flushes, family);
      }
    }
    settings.limitBackgroundWrites(true);
    withDeletions.forEach(table -> sweeper.request(family(table)));
    withDeletions.clear();
  }

  private void merge(ColumnFamilyHandle family, byte[] from, byte[] to, CompactRangeOptions how)
      throws RocksDBException {
    requireRoom(database.getLongProperty(family, "rocksdb.live-sst-files-size"));
    database.compactRange(family, from, to, how);
  }

  private void requireRoom(long bytes) {
    requireRoom(
        Math.min(bytes, settings.mergeBytes), directory.toFile().getUsableSpace(), directory);
  }

  @Override
  public void collect(MetricSink sink) {
    sweeper.collect(sink);
  }

  @Override
  public StorageSize size() {
    lifecycle.pin();
    try {
      long memory = database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
      long files = database.getAggregatedLongProperty("rocksdb.total-sst-files-size");
      return new StorageSize(memory + files, memory + Math.min(files, sweeper.liveBytes()));
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("determine the size", directory, e);
    } finally {
      lifecycle.unpin();
    }
  }

  /**
   * Removes all deleted records that no view can read, and their tombstones. The rate limit for
   * background writes applies.
   */
  @Override
  public void reclaim() {
    reclaiming.lock();
    try {
      lifecycle.pin();
      try {
        // A merge keeps what a view can read. In a small store, merging again costs little.
        if (size().allocatedBytes() > RocksDbSettings.MERGE_BYTES_MAX) {
          long begun = System.nanoTime();
          sweeper.awaitOpenViews(() ->
              !settings.merges.canceled() && System.nanoTime() - begun < VIEW_TIMEOUT.toNanos());
        }
        requireRoom(database.getAggregatedLongProperty("rocksdb.size-all-mem-tables"));
        database.flush(settings.flushes, allFamilies);
        for (ColumnFamilyHandle family : allFamilies) {
          reclaim(family);
        }
        allFamilies.forEach(sweeper::request); // Its estimates of the garbage are outdated.
      } catch (RocksDBException e) {
        lifecycle.requireUsable(); // A merge cancelled by close is not a failure.
        if (!settings.merges.canceled()) {
          throw RocksDbFailures.of("reclaim space", directory, e);
        }
      } finally {
        lifecycle.unpin();
      }
    } finally {
      reclaiming.unlock();
    }
  }

  /**
   * Merges one file's range at a time, so that the free space is checked between the steps. One
   * call for the whole table would rewrite files without garbage, or with {@code kForceOptimized}
   * end at the first files that it has written itself (RocksDB's issue 12702).
   */
  private void reclaim(ColumnFamilyHandle family) throws RocksDBException {
    for (SstFileMetaData file : files(family)) {
      lifecycle.requireUsable(); // The engine may have been closed meanwhile.
      merge(family, file.smallestKey(), file.largestKey(), settings.mergesDown);
    }
    for (SstFileMetaData file : files(family)) {
      // A merge clears the sequence number of each record that is older than all views. A file
      // without such numbers thus has no tombstone, and only one version of each key.
      if (file.largestSeqno() > 0) {
        merge(family, file.smallestKey(), file.largestKey(), settings.merges);
      }
    }
  }

  /** Lists the last level first, because a newer file may span the whole table. */
  private List<SstFileMetaData> files(ColumnFamilyHandle family) {
    return database.getColumnFamilyMetaData(family).levels().reversed().stream()
        .flatMap(level -> level.files().stream())
        .toList();
  }

  /**
   * Throws if a manual RocksDB compaction could fill the disk. A compaction writes new files before
   * it removes the old ones. If the disk filled up, RocksDB would refuse every later commit, even
   * if there were enough space for that commit.
   */
  static void requireRoom(long liveBytes, long usableBytes, Path directory) {
    long needed = liveBytes + liveBytes / 4 + MERGE_RESERVE_BYTES;
    if (usableBytes < needed) {
      String message =
          ("stopped reclaiming space in '%s': a merge needs up to %d MiB, but only %d MiB are "
                  + "free; free space on its file system, then defragment again")
              .formatted(directory, needed >> 20, usableBytes >> 20);
      throw new StorageException.Full(
          message, new FileSystemException(directory.toString(), null, "too little space"));
    }
  }

  @Override
  public void stopReclaiming() {
    lifecycle.pin();
    try {
      settings.cancelMerges();
    } finally {
      lifecycle.unpin();
    }
  }

  @Override
  public void close() {
    lifecycle.close(this::stopWork);
  }

  private void stopWork() {
    settings.cancelMerges();
    sweeper.stop();
    reclaiming.lock();
    try {
      batch.close();
    } finally {
      reclaiming.unlock();
    }
  }

  Path directory() {
    return directory;
  }

  ColumnFamilyHandle family(Table table) {
    ColumnFamilyHandle family = families.get(table);
    if (family == null) {
      throw new InvariantViolation(
          "table '" + table.name() + "' was not declared when the engine was opened");
    }
    return family;
  }

  void unpin() {
    lifecycle.unpin();
  }

  /**
   * Frees the native resources. This method runs once, after the engine and all its views have been
   * closed.
   */
  private void free() {
    allFamilies.forEach(ColumnFamilyHandle::close);
    database.close();
    settings.close();
    name.close();
    lock.close();
  }

  /**
   * Returns an array with exactly these bytes. The backing array is reused if it holds nothing
   * else.
   */
  static byte[] array(Bytes bytes) {
    return bytes.compact().array();
  }
}
