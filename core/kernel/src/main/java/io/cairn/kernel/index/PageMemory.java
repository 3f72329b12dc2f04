// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A chunk of {@link PageSlab}. Numbers are little endian and need no alignment. Access is checked:
 * it fails outside the chunk, and after the slab has been closed.
 *
 * <p>Numbers are read and written through a buffer that wraps the memory segment. The segment's own
 * accessors are chains of method handles, which are slow until the optimizing compiler has inlined
 * them. These chains also increase the compilation time of every method that reads a page. Both
 * costs would slow down the first requests after startup.
 */
final class PageMemory {
  private final MemorySegment segment;
  private final ByteBuffer bytes;

  PageMemory(MemorySegment segment) {
    this.segment = segment;
    this.bytes = segment.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
  }

  byte getByte(long at) {
    return bytes.get((int) at);
  }

  short getShort(long at) {
    return bytes.getShort((int) at);
  }

  int getInt(long at) {
    return bytes.getInt((int) at);
  }

  long getLong(long at) {
    return bytes.getLong((int) at);
  }

  /** Reads four key bytes as a big-endian number, so that numeric order matches byte order. */
  int getSortedInt(long at) {
    return Integer.reverseBytes(getInt(at));
  }

  /** Reads eight key bytes as a big-endian number, so that numeric order matches byte order. */
  long getSortedLong(long at) {
    return Long.reverseBytes(getLong(at));
  }

  void setByte(long at, byte value) {
    bytes.put((int) at, value);
  }

  void setShort(long at, short value) {
    bytes.putShort((int) at, value);
  }

  void setInt(long at, int value) {
    bytes.putInt((int) at, value);
  }

  void setLong(long at, long value) {
    bytes.putLong((int) at, value);
  }

  void setSortedInt(long at, int value) {
    setInt(at, Integer.reverseBytes(value));
  }

  void read(long at, byte[] target, int to, int length) {
    bytes.get((int) at, target, to, length);
  }

  void write(long at, byte[] source, int from, int length) {
    bytes.put((int) at, source, from, length);
  }

  /** Copies bytes to {@code target}, which may be this chunk; the two ranges may overlap. */
  void copy(long at, PageMemory target, long to, int length) {
    MemorySegment.copy(segment, at, target.segment, to, length);
  }

  /** Compares {@code length} bytes with those of {@code other} at {@code otherAt}, unsigned. */
  int compare(long at, PageMemory other, long otherAt, int length) {
    long differs =
        MemorySegment.mismatch(segment, at, at + length, other.segment, otherAt, otherAt + length);
    return differs < 0
        ? 0
        : Byte.compareUnsigned(getByte(at + differs), other.getByte(otherAt + differs));
  }
}
