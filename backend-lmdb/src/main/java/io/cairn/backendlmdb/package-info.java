// SPDX-License-Identifier: Apache-2.0
/**
 * A storage backend on LMDB: a B+tree in one file that is read through a memory map.
 *
 * <p>A table is a named database of one environment. Every commit is a write transaction that is
 * synced before it returns, so every commit is a barrier. Pages that are still in use are never
 * overwritten. The meta page, which is written last, identifies the current state. So a crash
 * leaves the state after some commit. The modes of LMDB that sync less (NOSYNC, NOMETASYNC,
 * MAPASYNC, WRITEMAP) give up this guarantee and must never be used here.
 *
 * <p>The library is called through lmdbjava. {@link io.cairn.backendlmdb.SegmentProxy} presents
 * keys and values as segments of the map, which are valid only while their transaction is open.
 * Closing a native object therefore does not free it until its last user has finished: see {@link
 * io.cairn.spi.storage.Pins}.
 *
 * <p>The package does not interpret the stored data. Start reading at {@link
 * io.cairn.backendlmdb.LmdbEngine}.
 */
@NullMarked
package io.cairn.backendlmdb;

import org.jspecify.annotations.NullMarked;
