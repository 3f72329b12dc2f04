// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Appends numbers and byte strings to a growing buffer. */
final class WireWriter {
  static final int VARINT_BYTES_MAX = 10;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] buffer;
  private int size;

  WireWriter(int initialBytes) {
    buffer = new byte[initialBytes];
  }

  int size() {
    return size;
  }

  /** Ensures that {@code bytes} more bytes fit, so that the buffer is copied at most once. */
  void reserve(int bytes) {
    if (buffer.length - size < bytes) {
      buffer = Arrays.copyOf(buffer, Math.max(size + bytes, buffer.length * 2));
    }
  }

  void writeByte(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
  }

  /** Writes a number as eight bytes. This encoding is used for IDs, which are large. */
  void writeLong(long value) {
    reserve(8);
    LONGS.set(buffer, size, value);
    size += 8;
  }

  /**
   * Writes a number as a varint, with seven bits per byte. This encoding is used for terms, indexes
   * and lengths, which are small.
   */
  void writeVarint(long value) {
    reserve(VARINT_BYTES_MAX);
    size = WireCursor.writeVarint(buffer, size, value);
  }

  /** Writes the length, followed by the bytes. */
  void writeBytes(Bytes bytes) {
    reserve(VARINT_BYTES_MAX + bytes.length());
    writeVarint(bytes.length());
    bytes.copyTo(buffer, size);
    size += bytes.length();
  }

  /** Returns the written bytes. They must not be modified afterwards. */
  Bytes finish() {
    Bytes result = Bytes.of(buffer, 0, size);
    buffer = new byte[0];
    size = 0;
    return result;
  }
}
