// SPDX-License-Identifier: Apache-2.0
/**
 * A storage backend on RocksDB.
 *
 * <p>A table is a column family. RocksDB's own write-ahead log is disabled, because the consensus
 * log already holds all unflushed changes. A commit only writes to the memtables, and a barrier
 * flushes the memtables to sorted files. Every flush takes all tables at the same commit (atomic
 * flush), so the files always hold a prefix of the commits. Never disable atomic flush in {@link
 * io.cairn.backendrocksdb.RocksDbSettings}.
 *
 * <p>The package does not interpret the stored data, and does not expose RocksDB types. Native
 * objects are freed after their last use, not when they are closed: see {@link
 * io.cairn.spi.storage.Pins}.
 *
 * <p>Start reading at {@link io.cairn.backendrocksdb.RocksDbEngine}.
 */
@NullMarked
package io.cairn.backendrocksdb;

import org.jspecify.annotations.NullMarked;
