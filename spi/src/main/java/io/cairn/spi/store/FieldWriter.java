// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.OnLane;
import java.util.Arrays;
import java.util.List;

/**
 * A protobuf message that is being written. The first argument of each method is the field's
 * number. Zeros and empty bytes are omitted, unless the method is called explicit. Strings are
 * always written.
 */
@OnLane("caller")
public final class FieldWriter {
  private static final int TAG_AND_VARINT_BYTES_MAX = 15;

  private byte[] buffer = new byte[64];
  private int length;

  public FieldWriter number(int field, long value) {
    return value == 0 ? this : explicitNumber(field, value);
  }

  /** Writes even a zero, as a repeated field or a member of a oneof requires. */
  public FieldWriter explicitNumber(int field, long value) {
    begin(field << 3, value, 0);
    return this;
  }

  public FieldWriter flag(int field, boolean value) {
    return number(field, value ? 1 : 0);
  }

  @SuppressWarnings("EnumOrdinal") // The SPI declares constants in the order of etcd's numbers.
  public FieldWriter constant(int field, Enum<?> value) {
    return number(field, value.ordinal());
  }

  public FieldWriter bytes(int field, Bytes value) {
    return value.isEmpty() ? this : explicitBytes(field, value);
  }

  public FieldWriter explicitBytes(int field, Bytes value) {
    begin(field << 3 | 2, value.length(), value.length());
    value.copyTo(buffer, length);
    length += value.length();
    return this;
  }

  /** Writes the key into {@code field}, and the range end into the next field. */
  public FieldWriter range(int field, KeyRange range) {
    return bytes(field, range.key()).bytes(field + 1, range.end());
  }

  public FieldWriter string(int field, String value) {
    return explicitBytes(field, Bytes.utf8(value));
  }

  public FieldWriter strings(int field, List<String> values) {
    values.forEach(value -> string(field, value));
    return this;
  }

  public FieldWriter message(int field, FieldWriter nested) {
    return explicitBytes(field, nested.encoded());
  }

  public Bytes encoded() {
    return Bytes.of(buffer, 0, length);
  }

  private void begin(int tag, long varint, int payloadBytes) {
    int needed = length + TAG_AND_VARINT_BYTES_MAX + payloadBytes;
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, needed + buffer.length);
    }
    length = WireCursor.writeVarint(buffer, length, tag);
    length = WireCursor.writeVarint(buffer, length, varint);
  }
}
