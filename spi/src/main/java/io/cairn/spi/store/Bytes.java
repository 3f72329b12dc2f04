// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable slice of a byte array.
 *
 * <p>Keys, values and encoded key-values travel through Cairn as slices of larger chunks, so that
 * nothing is copied between the store's memory and a response. Two slices are equal if they contain
 * the same bytes. Slices are sorted by unsigned byte value, like keys in etcd.
 *
 * <p><b>Ownership.</b> The creator of a slice guarantees that the slice's bytes never change again.
 * {@link #array} gives readers the backing array so that they can copy from it in bulk; they must
 * not write to it. A slice keeps its whole backing array alive. To retain a small slice of a large
 * array, copy the slice with {@link #compact}.
 *
 * <p><b>Threads.</b> Immutable; safe for publication through any happens-before edge.
 */
public final class Bytes implements Comparable<Bytes> {

  /** The empty slice. */
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  private final byte[] array;
  private final int offset;
  private final int length;

  private Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Wraps all of {@code array}. The slice takes ownership of the array. */
  public static Bytes of(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
  }

  /**
   * Wraps a part of {@code array}. The bytes in that part must not change from now on.
   *
   * @throws IndexOutOfBoundsException if the part does not lie within the array
   */
  public static Bytes of(byte[] array, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, array.length);
    return length == 0 ? EMPTY : new Bytes(array, offset, length);
  }

  /** Copies the remaining bytes of {@code buffer} without changing its position. */
  public static Bytes copyOf(ByteBuffer buffer) {
    byte[] copy = new byte[buffer.remaining()];
    buffer.get(buffer.position(), copy);
    return of(copy);
  }

  /** The UTF-8 encoding of {@code text}. */
  public static Bytes utf8(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The backing array. Callers must not modify it, and may read only the part given by {@link
   * #offset} and {@link #length}.
   */
  public byte[] array() {
    return array;
  }

  /** Where the slice begins in {@link #array}. */
  public int offset() {
    return offset;
  }

  /** The number of bytes. */
  public int length() {
    return length;
  }

  /** Whether there are no bytes. */
  public boolean isEmpty() {
    return length == 0;
  }

  /**
   * The byte at {@code index}, counted from the start of the slice.
   *
   * @throws IndexOutOfBoundsException if the index is out of range
   */
  public byte byteAt(int index) {
    return array[offset + Objects.checkIndex(index, length)];
  }

  /**
   * Returns the bytes from {@code from} (inclusive) to {@code to} (exclusive). The result shares
   * this slice's backing array.
   *
   * @throws IndexOutOfBoundsException if they do not lie within the slice
   */
  public Bytes slice(int from, int to) {
    Objects.checkFromToIndex(from, to, length);
    return of(array, offset + from, to - from);
  }

  /** Whether the slice begins with all bytes of {@code prefix}. */
  public boolean startsWith(Bytes prefix) {
    return length >= prefix.length
        && Arrays.equals(
            array,
            offset,
            offset + prefix.length,
            prefix.array,
            prefix.offset,
            prefix.offset + prefix.length);
  }

  /** Returns the next byte string in sort order: a copy of these bytes followed by a zero byte. */
  public Bytes successor() {
    byte[] next = new byte[length + 1];
    copyTo(next, 0);
    return of(next);
  }

  /** Copies the bytes into a new array. */
  public byte[] toByteArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /**
   * Returns an equal slice whose backing array holds no other bytes. The bytes are copied if
   * necessary.
   */
  public Bytes compact() {
    return array.length == length ? this : of(toByteArray());
  }

  /**
   * Copies all bytes into {@code target} at offset {@code at}.
   *
   * @throws IndexOutOfBoundsException if they do not fit
   */
  public void copyTo(byte[] target, int at) {
    System.arraycopy(array, offset, target, at, length);
  }

  /** A read-only buffer over the slice. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(array, offset, length).slice().asReadOnlyBuffer();
  }

  /** Decodes the bytes as UTF-8. Malformed sequences become the replacement character. */
  public String toUtf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  /** Compares as unsigned bytes; a prefix sorts before the longer slice. */
  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /** Formats at most 64 bytes. Bytes other than printable ASCII are escaped as {@code \xhh}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    int shown = Math.min(length, 64);
    for (int i = 0; i < shown; i++) {
      int b = array[offset + i] & 0xff;
      if (b >= 0x20 && b < 0x7f && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x")
            .append(Character.forDigit(b >> 4, 16))
            .append(Character.forDigit(b & 15, 16));
      }
    }
    return shown == length
        ? text.toString()
        : text.append("... (").append(length).append(" bytes)").toString();
  }
}
