// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;

/** Writes the fields of a small protobuf message. */
final class FieldWriter {
  private static final int VARINT = 0;
  private static final int DELIMITED = 2;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Writes a number, unless it is zero. */
  FieldWriter number(int field, long value) {
    if (value != 0) {
      varint((long) field << 3 | VARINT);
      varint(value);
    }
    return this;
  }

  /** Writes bytes, unless they are empty. */
  FieldWriter bytes(int field, Bytes value) {
    return value.isEmpty() ? this : message(field, value);
  }

  /** Writes a message or a list element, even if it is empty. */
  FieldWriter message(int field, Bytes value) {
    varint((long) field << 3 | DELIMITED);
    varint(value.length());
    out.write(value.array(), value.offset(), value.length());
    return this;
  }

  Bytes finish() {
    return Bytes.of(out.toByteArray());
  }

  private void varint(long value) {
    byte[] encoded = new byte[WireCursor.varintSize(value)];
    int end = WireCursor.writeVarint(encoded, 0, value);
    out.write(encoded, 0, end);
  }
}
