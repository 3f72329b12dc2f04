// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.spi.store.Bytes;

/**
 * Iterates over the fields of a protobuf message and returns its byte fields as slices.
 *
 * <p>Accepts and refuses the same input as protobuf's own Java parser, so that clients see no
 * difference: varints are truncated to the width of their field, unknown fields and groups are
 * skipped, nesting is limited. The one exception is a varint that continues after its tenth byte.
 * This class always refuses such varints, while protobuf's parser accepts some of them.
 *
 * <p>The usual loop is {@code for (int tag = in.tag(); tag != 0; tag = in.tag())} with a switch
 * over the tags of the known fields and {@link #skip} for all others.
 *
 * <p><b>Failure.</b> Every method throws {@link MalformedMessage}. <b>Threads.</b> Only one thread
 * may use a reader at a time.
 */
public final class ProtoReader {

  /**
   * The maximum nesting depth of messages. The default value of {@code --max-txn-ops} lets
   * transactions nest 128 deep. Each transaction adds two levels of nested messages, and the
   * operations of the innermost transaction add two more.
   */
  static final int DEPTH_MAX = 2 * 128 + 2;

  static final String NUMBER_TOO_LONG = "a number is longer than ten bytes";

  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int GROUP = 3;
  private static final int GROUP_END = 4;
  private static final int FIXED32 = 5;

  private final byte[] array;
  private int limit;
  private int at;
  private int depth;

  /** Creates a reader that is positioned before the first field of {@code message}. */
  public ProtoReader(Bytes message) {
    this.array = message.array();
    this.at = message.offset();
    this.limit = at + message.length();
  }

  /**
   * Reads the next field's tag, which is the field number times eight plus the wire type. Returns 0
   * at the end of the message.
   */
  public int tag() {
    if (at == limit) {
      return 0;
    }
    int tag = int32();
    if (tag >>> 3 == 0) {
      throw new MalformedMessage("a field has the number 0");
    }
    if ((tag & 7) == GROUP_END) {
      throw new MalformedMessage("an end-group tag has no matching start-group tag");
    }
    return tag;
  }

  /** Reads a varint of 64 bits. */
  public long int64() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      if (at == limit) {
        throw new MalformedMessage("the message ends inside a number");
      }
      byte b = array[at++];
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw new MalformedMessage(NUMBER_TOO_LONG);
  }

  /** Reads a varint and truncates it to 32 bits. Enum fields are read this way. */
  public int int32() {
    if (at < limit && array[at] >= 0) {
      return array[at++];
    }
    return (int) int64();
  }

  /** Reads a varint as a boolean. */
  public boolean bool() {
    return int64() != 0;
  }

  /**
   * Reads to the end of the current message, and returns the last number with the tag {@code
   * wanted}, or {@code absent} if there is none.
   */
  long lastInt64(int wanted, long absent) {
    long value = absent;
    for (int tag = tag(); tag != 0; tag = tag()) {
      if (tag == wanted) {
        value = int64();
      } else {
        skip(tag);
      }
    }
    return value;
  }

  /** Reads a bytes field without copying it. The result shares the message's array. */
  public Bytes bytes() {
    int length = length();
    Bytes field = Bytes.of(array, at, length);
    at += length;
    return field;
  }

  /**
   * Begins to read a nested message in place. {@link #tag} returns the nested message's tags until
   * {@link #leave} is called.
   *
   * @return the argument for {@link #leave}
   */
  public int enter() {
    int length = length();
    descend();
    int outer = limit;
    limit = at + length;
    return outer;
  }

  /** Returns to the outer message, after {@link #tag} has returned 0. */
  public void leave(int outer) {
    limit = outer;
    depth--;
  }

  /**
   * Begins to read a packed repeated field. The caller reads numbers as long as {@link #hasMore}
   * returns true.
   *
   * @return the argument for {@link #leavePacked}
   */
  public int enterPacked() {
    int length = length();
    int outer = limit;
    limit = at + length;
    return outer;
  }

  /** Finishes a packed repeated field, and resumes reading the enclosing message. */
  public void leavePacked(int outer) {
    limit = outer;
  }

  /** Whether the current message or packed field has another byte. */
  public boolean hasMore() {
    return at < limit;
  }

  /** Skips the value of the unknown field whose tag was just read. */
  public void skip(int tag) {
    switch (tag & 7) {
      case VARINT -> int64();
      case FIXED64 -> advance(8);
      case DELIMITED -> advance(length());
      case GROUP -> skipGroup(tag);
      case FIXED32 -> advance(4);
      default -> throw new MalformedMessage("unknown wire type " + (tag & 7));
    }
  }

  private void skipGroup(int begin) {
    descend();
    while (true) {
      if (at == limit) {
        throw new MalformedMessage("the message ends inside a group");
      }
      int tag = int32();
      if (tag >>> 3 == 0) {
        throw new MalformedMessage("a field has the number 0");
      }
      if ((tag & 7) == GROUP_END) {
        if (tag >>> 3 != begin >>> 3) {
          throw new MalformedMessage("an end-group tag has no matching start-group tag");
        }
        depth--;
        return;
      }
      skip(tag);
    }
  }

  private void descend() {
    if (depth >= DEPTH_MAX) {
      throw new MalformedMessage("messages are nested deeper than " + DEPTH_MAX + " levels");
    }
    depth++;
  }

  private int length() {
    int length = int32();
    if (length < 0 || length > limit - at) {
      throw new MalformedMessage("a field is longer than its message");
    }
    return length;
  }

  private void advance(int count) {
    if (count > limit - at) {
      throw new MalformedMessage("the message ends inside a field");
    }
    at += count;
  }
}
