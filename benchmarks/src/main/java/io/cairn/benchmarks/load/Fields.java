// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The varint and length-delimited fields of a protobuf message. If a field is repeated, the last
 * value wins.
 */
public final class Fields {
  private static final int VARINT = 0;
  private static final int DELIMITED = 2;

  private final Map<Integer, Long> numbers = new HashMap<>();
  private final Map<Integer, byte[]> delimited = new HashMap<>();

  private Fields() {}

  /** Parses a protobuf message. */
  public static Fields parse(byte[] message) {
    Fields fields = new Fields();
    int[] at = {0};
    while (at[0] < message.length) {
      int tag = (int) varint(message, at);
      switch (tag & 7) {
        case VARINT -> fields.numbers.put(tag >>> 3, varint(message, at));
        case DELIMITED -> {
          byte[] bytes = new byte[(int) varint(message, at)];
          System.arraycopy(message, at[0], bytes, 0, bytes.length);
          at[0] += bytes.length;
          fields.delimited.put(tag >>> 3, bytes);
        }
        default -> throw new IllegalArgumentException("a response has a field of an unknown type");
      }
    }
    return fields;
  }

  /** The value of a varint field; 0 if it is absent. */
  public long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  /** The value of a string field; empty if it is absent. */
  public String text(int field) {
    return new String(delimited.getOrDefault(field, new byte[0]), StandardCharsets.UTF_8);
  }

  /** The value of a message field; empty if it is absent. */
  public Fields message(int field) {
    return parse(delimited.getOrDefault(field, new byte[0]));
  }

  /** Encodes a message with one varint field. */
  public static byte[] of(int field, long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    varint(out, (long) field << 3 | VARINT);
    varint(out, number);
    return out.toByteArray();
  }

  /** Encodes a message with one string field. */
  public static byte[] of(int field, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    varint(out, (long) field << 3 | DELIMITED);
    varint(out, bytes.length);
    out.writeBytes(bytes);
    return out.toByteArray();
  }

  private static long varint(byte[] message, int[] at) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte b = message[at[0]++];
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
  }

  private static void varint(ByteArrayOutputStream out, long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.write((int) (rest | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }
}
