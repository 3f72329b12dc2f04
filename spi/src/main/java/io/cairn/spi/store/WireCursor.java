// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * Reads the fields of a protobuf message inside a slice, without copying.
 *
 * <p>It accepts and refuses the same input as protobuf's own Java parser, so that clients see no
 * difference: varints are truncated to the width of their field, unknown fields and groups are
 * skipped, and nesting is limited. The one exception is a varint that continues after its tenth
 * byte, which is always refused.
 *
 * <p><b>Failure.</b> Every method throws {@link MalformedMessage}, naming the offset, when the
 * bytes are not well formed. <b>Threads.</b> Only one thread may use a cursor at a time.
 */
public final class WireCursor {
  /**
   * The maximum nesting depth of messages. The default value of {@code --max-txn-ops} lets
   * transactions nest 128 deep. Each transaction adds two levels of nested messages, and the
   * operations of the innermost transaction add two more.
   */
  public static final int DEPTH_MAX = 2 * 128 + 2;

  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int GROUP = 3;
  private static final int GROUP_END = 4;
  private static final int FIXED32 = 5;

  private final byte[] array;
  private final int start;
  private int end;
  private int at;
  private int depth;
  private boolean isStrict;

  /** Creates a cursor that is positioned before the first field of {@code message}. */
  public WireCursor(Bytes message) {
    this.array = message.array();
    this.start = message.offset();
    this.end = start + message.length();
    this.at = start;
  }

  /**
   * Creates a cursor for a message that Cairn has written, and that must be understood as a whole.
   * It refuses to {@link #skip} a field, and does not limit nesting.
   */
  public static WireCursor strict(Bytes message) {
    WireCursor cursor = new WireCursor(message);
    cursor.isStrict = true;
    return cursor;
  }

  /** Whether there is another byte to read. */
  public boolean hasMore() {
    return at < end;
  }

  /** The offset of the next byte, counted from the start of the message. */
  public int position() {
    return at - start;
  }

  /** Reads a field's tag, which is {@code fieldNumber * 8 + wireType}. */
  public int tag() {
    int tag = int32();
    if (tag >>> 3 == 0) {
      throw malformed("a field has the number 0");
    }
    return tag;
  }

  /** Reads a varint of at most ten bytes. */
  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      if (at == end) {
        throw malformed("the message ends inside a varint");
      }
      byte b = array[at++];
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw malformed("a varint is longer than ten bytes");
  }

  /**
   * Narrows a decoded number to an {@code int}. The message is reported as malformed if the number
   * does not fit.
   */
  public int toInt(long number) {
    if (number != (int) number) {
      throw malformed("a number is out of range");
    }
    return (int) number;
  }

  /** Reads a varint field as protobuf's bool. */
  public boolean bool() {
    return varint() != 0;
  }

  /** Reads an enum field. The last of {@code constants} stands for all unknown numbers (V10). */
  public <E> E constant(E[] constants) {
    int number = int32();
    return constants[number >= 0 && number < constants.length ? number : constants.length - 1];
  }

  /** Reads a varint, and truncates it to 32 bits. */
  public int int32() {
    return at < end && array[at] >= 0 ? array[at++] : (int) varint();
  }

  /** Reads a length-delimited field. The result shares the message's backing array. */
  public Bytes bytes() {
    int length = length();
    at += length;
    return Bytes.of(array, at - length, length);
  }

  /**
   * Reads to the end of the message. Returns the last number with the tag {@code wanted}, or {@code
   * absent} if there is none.
   */
  public long lastVarint(int wanted, long absent) {
    long value = absent;
    while (hasMore()) {
      int tag = tag();
      if (tag == wanted) {
        value = varint();
      } else {
        skip(tag);
      }
    }
    return value;
  }

  /**
   * Begins to read a nested message or a packed field in place, as if it were the whole message.
   *
   * @return the argument for {@link #leave}
   */
  public int enter() {
    int length = length();
    descend();
    int outer = end;
    end = at + length;
    return outer;
  }

  /** Returns to the outer message, after the nested one has been read to its end. */
  public void leave(int outer) {
    end = outer;
    depth--;
  }

  /** Skips the value of the field whose tag was just read. */
  public void skip(int tag) {
    if (isStrict) {
      throw malformed("unexpected tag " + tag);
    }
    switch (tag & 7) {
      case VARINT -> varint();
      case FIXED64 -> advance(8);
      case DELIMITED -> advance(length());
      case GROUP -> {
        descend();
        for (int inner = tag(); inner != tag - GROUP + GROUP_END; inner = tag()) {
          skip(inner);
        }
        depth--;
      }
      case GROUP_END -> throw malformed("an end-group tag has no matching start-group tag");
      case FIXED32 -> advance(4);
      default -> throw malformed("unknown wire type " + (tag & 7));
    }
  }

  /** Creates an exception that reports malformed bytes at the current position. */
  public MalformedMessage malformed(String what) {
    return new MalformedMessage(what + " (at offset " + position() + ")");
  }

  private void descend() {
    if (++depth > DEPTH_MAX && !isStrict) {
      throw malformed("messages are nested deeper than " + DEPTH_MAX + " levels");
    }
  }

  private int length() {
    int length = int32();
    if (length < 0 || length > end - at) {
      throw malformed("a field of " + length + " bytes does not fit into the message");
    }
    return length;
  }

  private void advance(int count) {
    if (count > end - at) {
      throw malformed("the message ends inside a fixed-size field");
    }
    at += count;
  }

  /** The number of bytes that {@code value} takes as a varint. */
  public static int varintSize(long value) {
    return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /**
   * Writes {@code value} as a varint.
   *
   * @return the position after the last byte written
   */
  public static int writeVarint(byte[] target, int at, long value) {
    int next = at;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      target[next++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    target[next++] = (byte) rest;
    return next;
  }
}
