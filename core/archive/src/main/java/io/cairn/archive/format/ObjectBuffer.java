// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.Arrays;

/**
 * Buffers the content of one archive object at a time. It reserves space for the object's header
 * and trailer.
 */
@OnLane("owner")
final class ObjectBuffer {
  private static final int START = ObjectEnvelope.HEADER_BYTES_MAX;
  private static final int VARINT_BYTES_MAX = 10;
  private static final int INITIAL_BYTES = 4096;

  private final int usualBytesMax;
  private byte[] array = new byte[INITIAL_BYTES];
  private int end = START;

  /**
   * Creates a buffer that normally grows to at most {@code usualBytesMax}. If an item needs more
   * space, the buffer grows just enough to hold the item.
   */
  ObjectBuffer(int usualBytesMax) {
    this.usualBytesMax = usualBytesMax;
  }

  ObjectBuffer add(long number) {
    reserve(VARINT_BYTES_MAX);
    end = WireCursor.writeVarint(array, end, number);
    return this;
  }

  ObjectBuffer add(Bytes bytes) {
    add(bytes.length());
    reserve(bytes.length());
    bytes.copyTo(array, end);
    end += bytes.length();
    return this;
  }

  /** The size of the content so far. */
  int length() {
    return end - START;
  }

  /**
   * Compresses the content, adds the header and trailer, and returns the finished object. The
   * result is valid until {@link #clear} is called.
   */
  Bytes seal(String name, ArchiveKeys keys, Rng rng) {
    return ObjectEnvelope.seal(name, array, Compression.compress(array, START, end), keys, rng);
  }

  void clear() {
    end = START;
  }

  /**
   * Clears the buffer and drops its array. The array must not be reused, because an abandoned
   * upload may still be reading it.
   */
  void release() {
    array = new byte[INITIAL_BYTES];
    clear();
  }

  private void reserve(int count) {
    int needed = end + count + Compression.tableBytes(length() + count) + ObjectEnvelope.TAG_BYTES;
    if (needed > array.length) {
      array = Arrays.copyOf(array, Math.max(needed, Math.min(2 * array.length, usualBytesMax)));
    }
  }
}
