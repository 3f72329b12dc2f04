// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.store.Bytes;
import org.rocksdb.RocksIterator;

/**
 * Copies keys and values from an iterator into heap arrays called chunks. Entries share a chunk, so
 * they need no allocation of their own. Chunks are never reused.
 *
 * <p><b>Threads.</b> Only one thread may use an instance at a time.
 */
final class Slices {
  private static final int FIRST_CHUNK_BYTES = 1 << 10;
  private static final int CHUNK_BYTES_MAX = 64 << 10;

  private byte[] chunk = new byte[FIRST_CHUNK_BYTES];
  private int used;

  /** The key at the position of {@code iterator}, which must be valid. */
  Bytes key(RocksIterator iterator) {
    int length = iterator.key(chunk, used, chunk.length - used);
    if (length > chunk.length - used) {
      nextChunk(length);
      iterator.key(chunk, 0, chunk.length);
    }
    return take(length);
  }

  /** The value at the position of {@code iterator}, which must be valid. */
  Bytes value(RocksIterator iterator) {
    int length = iterator.value(chunk, used, chunk.length - used);
    if (length > chunk.length - used) {
      nextChunk(length);
      iterator.value(chunk, 0, chunk.length);
    }
    return take(length);
  }

  /** Starts a new chunk; the current one stays alive as long as slices of it are in use. */
  private void nextChunk(int lengthNeeded) {
    int length = Math.min(CHUNK_BYTES_MAX, chunk.length * 2);
    chunk = new byte[Math.max(length, lengthNeeded)];
    used = 0;
  }

  private Bytes take(int length) {
    Bytes taken = Bytes.of(chunk, used, length);
    used += length;
    return taken;
  }
}
