// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a protobuf message into an array of exactly its size. The caller gives all fields twice:
 * first they are only counted, and after {@link #allocate} they are written.
 *
 * <p>The message is built from its end, so that the length of a nested message is known before its
 * prefix is written. Fields must therefore be given in descending order. Zero and empty fields are
 * omitted, unless a method says otherwise.
 */
final class MessageWriter {
  private static final int VARINT = 0;
  private static final int DELIMITED = 2;

  private byte @Nullable [] out;
  private int size;

  /** Returns the number of bytes that have been counted or written. */
  int size() {
    return size;
  }

  /** Ends the counting. */
  void allocate() {
    out = new byte[size];
    size = 0;
  }

  void number(int field, long value) {
    if (value != 0) {
      presentNumber(field, value);
    }
  }

  /** Adds a number even if it is zero, as a field of a oneof needs. */
  void presentNumber(int field, long value) {
    prefix(field, VARINT, value);
  }

  void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  void bytes(int field, Bytes value) {
    if (!value.isEmpty()) {
      presentBytes(field, value);
    }
  }

  /** Adds bytes even if they are empty. */
  void presentBytes(int field, Bytes value) {
    size = Math.addExact(size, value.length());
    if (out != null) {
      value.copyTo(out, out.length - size);
    }
    prefix(field, DELIMITED, value.length());
  }

  void text(int field, String value) {
    if (!value.isEmpty()) {
      presentBytes(field, Bytes.utf8(value));
    }
  }

  /** Adds all elements of a repeated field, even empty ones. */
  void texts(int field, List<String> values) {
    for (int i = values.size() - 1; i >= 0; i--) {
      presentBytes(field, Bytes.utf8(values.get(i)));
    }
  }

  /** Makes a nested message of the fields that were added since {@link #size} was {@code end}. */
  void message(int field, int end) {
    prefix(field, DELIMITED, size - end);
  }

  private void prefix(int field, int type, long number) {
    int tag = field << 3 | type;
    size = Math.addExact(size, WireCursor.varintSize(tag) + WireCursor.varintSize(number));
    if (out != null) {
      var _ =
          WireCursor.writeVarint(out, WireCursor.writeVarint(out, out.length - size, tag), number);
    }
  }

  /** Returns the encoded message. The array must have been filled completely. */
  Bytes finish() {
    byte[] message = Objects.requireNonNull(out);
    InvariantViolation.check(size == message.length, "an encoded command has the computed length");
    return Bytes.of(message);
  }
}
