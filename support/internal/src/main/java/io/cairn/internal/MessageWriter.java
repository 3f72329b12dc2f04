// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.List;

/**
 * Writes a protobuf message <b>backwards</b>, last field first. The length of a nested message is
 * thus known when its prefix is written. Zero and empty fields are omitted, unless a method says
 * otherwise.
 *
 * <p>To get an array of exactly the message's size, give all fields twice to a writer that is
 * {@link #counting}, and call {@link #allocate} in between.
 *
 * <p><b>Threads.</b> Only one thread may use a writer at a time.
 */
public class MessageWriter {
  private static final int VARINT = 0;
  private static final int DELIMITED = 2;
  private static final byte[] COUNTING = {};

  /** The number of an unknown enum value, which etcd is unlikely to assign. */
  private static final int UNKNOWN = 127;

  /** The bytes that are written lie between {@link #head} and the end of this array. */
  protected byte[] array;

  /** Negative while the writer is counting. */
  protected int head;

  /** Continues the message that begins at {@code head}. The array is replaced when it is full. */
  protected MessageWriter(byte[] array, int head) {
    this.array = array;
    this.head = head;
  }

  /** Creates a writer that only counts bytes. */
  public static MessageWriter counting() {
    return new MessageWriter(COUNTING, 0);
  }

  /** Ends the counting, and starts the message again. */
  public final void allocate() {
    head = Math.negateExact(head);
    array = new byte[head];
  }

  /** Returns the message, which must fill the allocated array. */
  public final Bytes finish() {
    InvariantViolation.check(head == 0, "an encoded message has the computed length");
    return Bytes.of(array);
  }

  /** The number of bytes that have been counted or written. */
  public long size() {
    return (long) array.length - head;
  }

  public final void number(int field, long value) {
    if (value != 0) {
      presentNumber(field, value);
    }
  }

  /** Adds a number even if it is zero, as a field of a oneof needs. */
  public final void presentNumber(int field, long value) {
    prefix(field << 3 | VARINT, value);
  }

  public final void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  @SuppressWarnings("EnumOrdinal") // The SPI declares constants in the order of etcd's numbers.
  public final void constant(int field, Enum<?> value) {
    number(field, value.name().equals("UNKNOWN") ? UNKNOWN : value.ordinal());
  }

  public final void bytes(int field, Bytes value) {
    if (!value.isEmpty()) {
      presentBytes(field, value);
    }
  }

  /** Adds bytes or an encoded message, even if it is empty. */
  public final void presentBytes(int field, Bytes value) {
    raw(value);
    prefix(field << 3 | DELIMITED, value.length());
  }

  public final void text(int field, String value) {
    if (!value.isEmpty()) {
      presentBytes(field, Bytes.utf8(value));
    }
  }

  /** Adds all elements of a repeated field, even empty ones. */
  public final void texts(int field, List<String> values) {
    for (int i = values.size() - 1; i >= 0; i--) {
      presentBytes(field, Bytes.utf8(values.get(i)));
    }
  }

  /** Makes a nested message of the fields that were added since {@link #size} was {@code end}. */
  public final void message(int field, long end) {
    prefix(field << 3 | DELIMITED, size() - end);
  }

  /** Adds bytes that are already encoded. */
  public void raw(Bytes encoded) {
    if (reserve(encoded.length())) {
      encoded.copyTo(array, head);
    }
  }

  private void prefix(int tag, long number) {
    if (reserve(WireCursor.varintSize(tag) + WireCursor.varintSize(number))) {
      WireCursor.writeVarint(array, WireCursor.writeVarint(array, head, tag), number);
    }
  }

  /** Moves the head by {@code count} bytes. Returns false if they are only counted. */
  @SuppressWarnings("ReferenceEquality") // An allocated array can be empty too.
  private boolean reserve(int count) {
    if (array == COUNTING) {
      head = Math.subtractExact(head, count);
      return false;
    }
    if (head < count) {
      grow(count);
    }
    head -= count;
    return true;
  }

  private void grow(int count) {
    int used = array.length - head;
    byte[] grown = new byte[Math.max(array.length * 2, used + count + 32)];
    System.arraycopy(array, head, grown, grown.length - used, used);
    head = grown.length - used;
    array = grown;
  }
}
