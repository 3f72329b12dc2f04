// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WireCursor;
import java.util.Arrays;
import java.util.List;

/**
 * A protobuf message that is being written. The first argument of each method is the field's number
 * in etcd's API.
 */
@OnLane("caller")
final class Request {
  private static final int TAG_AND_VARINT_BYTES_MAX = 15;

  private byte[] buffer = new byte[64];
  private int length;

  Request number(int field, long value) {
    return value == 0 ? this : explicitNumber(field, value);
  }

  /** Writes even a zero, as a repeated field or a member of a oneof requires. */
  Request explicitNumber(int field, long value) {
    begin(field << 3, value, 0);
    return this;
  }

  Request flag(int field, boolean value) {
    return number(field, value ? 1 : 0);
  }

  @SuppressWarnings("EnumOrdinal") // The SPI declares constants in the order of etcd's numbers.
  Request constant(int field, Enum<?> value) {
    return number(field, value.ordinal());
  }

  Request bytes(int field, Bytes value) {
    return value.isEmpty() ? this : explicitBytes(field, value);
  }

  Request explicitBytes(int field, Bytes value) {
    begin(field << 3 | 2, value.length(), value.length());
    value.copyTo(buffer, length);
    length += value.length();
    return this;
  }

  /** Writes the key into {@code field}, and the range end into the next field. */
  Request range(int field, KeyRange range) {
    return bytes(field, range.key()).bytes(field + 1, range.end());
  }

  Request string(int field, String value) {
    return explicitBytes(field, Bytes.utf8(value));
  }

  Request strings(int field, List<String> values) {
    values.forEach(value -> string(field, value));
    return this;
  }

  Request message(int field, Request nested) {
    return explicitBytes(field, nested.encoded());
  }

  Bytes encoded() {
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
