// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RateLimiter;
import org.rocksdb.WriteOptions;

/**
 * The RocksDB configuration. Its option objects are native, and live as long as the database.
 *
 * <p>{@code memoryBytesMax} is divided into quarters: one for the write buffer of the tables being
 * written, one for the buffer being flushed, and one for the block cache. The last quarter is
 * reserved for allocations that RocksDB does not bound. Memory that the write buffers cannot use
 * goes to the cache.
 *
 * <p>With little memory the block cache takes only a third of its quarter, mostly for indexes. The
 * server caches the records that it has read, so a few more MiB of block cache would only duplicate
 * those records.
 */
final class RocksDbSettings implements AutoCloseable {
  private static final long WRITE_BUFFER_BYTES_MIN = 256 << 10;
  private static final long WRITE_BUFFER_BYTES_MAX = 64 << 20;
  private static final int CACHE_SHARD_BITS = 2;
  private static final double CACHE_SHARE_FOR_INDEXES_MAX = 0.75;

  /**
   * The block size is a compromise. With blocks of 4, 8 and 16 KiB, reading a random key takes 5.0,
   * 5.9 and 7.7 us of CPU, and scanning a million keys takes 0.51, 0.42 and 0.35 s.
   */
  static final int BLOCK_BYTES = 8 << 10;

  /**
   * RocksDB syncs a file each time it has written this many bytes. Each sync is then short, and
   * never delays a sync of the consensus log for long.
   */
  private static final long BYTES_PER_SYNC = 1 << 20;

  /**
   * The rate limit for background writes. It keeps the disk free for the consensus log most of the
   * time.
   */
  private static final long BACKGROUND_BYTES_PER_SECOND = 128 << 20;

  /** A rate so high that it effectively turns off the limit on background writes. */
  private static final long UNLIMITED_BYTES_PER_SECOND = 16L << 30;

  private static final long REFILL_MICROS = 10_000;
  private static final int FAIRNESS = 10;

  /**
   * The input of one merge. RocksDB cuts a file of deletions so that it overlaps no more than this
   * in the next level. Flushed files are not cut, so this is also the size of the level below them.
   */
  static final long MERGE_BYTES_MAX = 64 << 20;

  /** An engine with very little memory also has smaller merges. */
  private static final int WRITE_BUFFERS_PER_MERGE_MAX = 16;

  private static final int FILES_PER_MERGE = 4;

  /**
   * The number of flushed files at which RocksDB throttles commits. It merges first the level that
   * is furthest above its target, and counts deleted bytes twice. After a mass deletion, a level
   * can be at 20 times its target, which outranks up to 80 flushed files.
   */
  private static final int FLUSHED_FILES_TO_THROTTLE = 96;

  private static final int FLUSHED_FILES_TO_STOP = 128;

  private static final long MANIFEST_BYTES_MAX = 4 << 20;
  private static final long MANIFEST_PREALLOCATED_BYTES = 64 << 10;
  private static final long LOG_BYTES_MAX = 1 << 20;
  private static final int LOGS_KEPT = 2;

  /**
   * The number of file descriptors that RocksDB reserves for its non-data files. RocksDB subtracts
   * this number from its open file limit.
   */
  private static final int OTHER_FILES = 10;

  /**
   * Options that have no setter in RocksDB's Java API, and must be passed as strings. They set a
   * practically infinite delay for compactions of the last level. Otherwise RocksDB would rewrite a
   * file of that level whenever a newer view is closed, only to remove a few sequence numbers and
   * deletions. That cleanup is left to later compactions and to {@link GarbageSweeper}.
   */
  private static final Map<String, String> BY_NAME =
      Map.of("bottommost_file_compaction_delay", Long.toString(0xFFFF_FFFFL));

  private final List<AbstractNativeReference> natives = new ArrayList<>();
  private final long writeBufferBytes;
  private final BlockBasedTableConfig blocks;
  private final RateLimiter limiter;

  final long mergeBytes;
  final DBOptions database;
  final WriteOptions writes;

  /**
   * Write options that make a write fail with the status {@code Incomplete} instead of stalling for
   * background work.
   */
  final WriteOptions writesWithoutStall;

  final FlushOptions flushes;

  /**
   * The options for the merges that the engine starts. They contain a cancellation flag, which
   * RocksDB reads during a compaction. The engine sets the flag when it is closed, which can happen
   * at any time. The options must therefore live as long as the engine.
   */
  final CompactRangeOptions merges;

  /** Like {@link #merges}, but a file of the last level is rewritten only to take in newer ones. */
  final CompactRangeOptions mergesDown;

  RocksDbSettings(long memoryBytesMax, int openFilesMax) {
    writeBufferBytes = writeBufferBytes(memoryBytesMax);
    mergeBytes = Math.min(MERGE_BYTES_MAX, WRITE_BUFFERS_PER_MERGE_MAX * writeBufferBytes);
    LRUCache cache =
        own(
            new LRUCache(
                cacheBytes(memoryBytesMax), CACHE_SHARD_BITS, false, CACHE_SHARE_FOR_INDEXES_MAX));
    blocks =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setBlockSize(BLOCK_BYTES)
            // Use a two-level index, so that only the needed index blocks are cached. Cached index
            // blocks count toward the cache's limit.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            // BlockSampler needs the exact last key of each block.
            .setIndexShortening(IndexShorteningMode.kNoShortening)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinTopLevelIndexAndFilter(true);
    limiter = own(new RateLimiter(BACKGROUND_BYTES_PER_SECOND, REFILL_MICROS, FAIRNESS));
    database =
        own(new DBOptions())
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            // Flush all tables atomically, so that after a crash they all recover to the same
            // commit (storage rule S4).
            .setAtomicFlush(true)
            .setParanoidChecks(true)
            .setMaxBackgroundJobs(2)
            .setAllowConcurrentMemtableWrite(false) // There is only one writer.
            .setAvoidFlushDuringShutdown(true) // Close does not make commits durable.
            .setMaxBgErrorResumeCount(0) // A failure is final (S7).
            .setRateLimiter(limiter)
            .setBytesPerSync(BYTES_PER_SYNC)
            .setMaxOpenFiles(openFilesMax + OTHER_FILES)
            // With the default of 64 shards, some would close files well below that limit.
            .setTableCacheNumshardbits(CACHE_SHARD_BITS)
            .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
            .setManifestPreallocationSize(MANIFEST_PREALLOCATED_BYTES)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(LOG_BYTES_MAX)
            .setKeepLogFileNum(LOGS_KEPT)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0);
    writes = own(new WriteOptions()).setDisableWAL(true);
    writesWithoutStall = own(new WriteOptions(writes)).setNoSlowdown(true);
    flushes = own(new FlushOptions()).setWaitForFlush(true).setAllowWriteStall(true);
    merges = merging(BottommostLevelCompaction.kForceOptimized);
    mergesDown = merging(BottommostLevelCompaction.kSkip);
  }

  private CompactRangeOptions merging(BottommostLevelCompaction lastLevel) {
    return own(new CompactRangeOptions())
        .setExclusiveManualCompaction(false)
        .setAllowWriteStall(false)
        .setBottommostLevelCompaction(lastLevel)
        // Initialize the cancellation flag now. A manual compaction can be cancelled only if the
        // flag exists before the compaction begins.
        .setCanceled(false);
  }

  /** Cancels the running merges of the engine and all later ones, but not RocksDB's own. */
  void cancelMerges() {
    merges.setCanceled(true);
    mergesDown.setCanceled(true);
  }

  /** Applies or lifts the rate limit for background writes. */
  void limitBackgroundWrites(boolean limited) {
    limiter.setBytesPerSecond(limited ? BACKGROUND_BYTES_PER_SECOND : UNLIMITED_BYTES_PER_SECOND);
  }

  static long writeBufferBytes(long memoryBytesMax) {
    return Math.clamp(memoryBytesMax / 4, WRITE_BUFFER_BYTES_MIN, WRITE_BUFFER_BYTES_MAX);
  }

  static long cacheBytes(long memoryBytesMax) {
    long quarter = memoryBytesMax / 4;
    return Math.max(quarter / 3, 3 * (quarter - writeBufferBytes(memoryBytesMax)));
  }

  /**
   * Creates the column family options for a table. Level compaction is used whatever the table's
   * key order. Files of ascending keys do not overlap, so they move from level to level without
   * being rewritten. There are no Bloom filters, because the server does not look up missing keys.
   */
  ColumnFamilyOptions columnFamily(Table table) {
    return own(byName())
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(blocks)
        .setMaxBytesForLevelBase(mergeBytes)
        .setMaxCompactionBytes(mergeBytes)
        .setTargetFileSizeBase(mergeBytes / FILES_PER_MERGE)
        .setLevel0SlowdownWritesTrigger(FLUSHED_FILES_TO_THROTTLE)
        .setLevel0StopWritesTrigger(FLUSHED_FILES_TO_STOP)
        .setMaxWriteBufferNumber(2)
        // RocksDB allocates a write buffer's memory in blocks, each one eighth of the buffer's
        // size, so a smaller buffer saves memory even when nearly empty. Use a smaller buffer for
        // tables with only a few, frequently changed keys, because they fill it slowly.
        .setWriteBufferSize(
            table.keys() == KeyOrder.ASCENDING
                ? writeBufferBytes
                : Math.max(WRITE_BUFFER_BYTES_MIN, writeBufferBytes / 4));
  }

  private static ColumnFamilyOptions byName() {
    Properties properties = new Properties();
    properties.putAll(BY_NAME);
    ColumnFamilyOptions options = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties);
    if (options == null) {
      throw new InvariantViolation("RocksDB rejected one of the options " + BY_NAME);
    }
    return options;
  }

  /** Frees all native option objects. The database must already be closed. */
  @Override
  public void close() {
    natives.reversed().forEach(AbstractNativeReference::close);
  }

  private <T extends AbstractNativeReference> T own(T nativeObject) {
    natives.add(nativeObject);
    return nativeObject;
  }
}
