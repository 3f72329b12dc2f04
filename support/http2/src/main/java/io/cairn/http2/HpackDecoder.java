// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the header blocks of one connection, in order (RFC 7541).
 *
 * <p>Clients send nearly all header fields as indexes into a table. Decoding an index takes one
 * array access, and returns the same strings each time, so their hash codes stay cached.
 */
@OnLane("event loop of the connection")
final class HpackDecoder {
  /** The limit on the total size of a request's headers. It is large because tokens can be long. */
  static final int LIST_BYTES_MAX = 64 * 1024;

  /** The maximum size of the dynamic table. This side always uses the protocol's default. */
  private static final int TABLE_BYTES_MAX = 4096;

  private static final int SLOTS = TABLE_BYTES_MAX / HeaderField.OVERHEAD;

  /**
   * Limits an integer to four continuation bytes, which are enough for any valid length or index.
   */
  private static final int INTEGER_SHIFT_MAX = 21;

  /**
   * The dynamic table, as a ring buffer. It holds {@link #count} header fields, starting at index
   * {@link #newest}.
   */
  private final @Nullable HeaderField[] table = new HeaderField[SLOTS];

  private int newest;
  private int count;
  private int tableBytes;
  private int tableBytesMax = TABLE_BYTES_MAX;

  // The bounds of the unread bytes in the current header block.
  private int at;
  private int end;

  /** Decodes a header block. Returns null if its fields exceed {@link #LIST_BYTES_MAX}. */
  @Nullable List<HeaderField> decode(byte[] block, int from, int to) throws ProtocolViolation {
    at = from;
    end = to;
    while (at < end && (block[at] & 0xe0) == 0x20) {
      resize(integer(block, 0x1f));
    }
    List<HeaderField> fields = new ArrayList<>(16);
    long listBytes = 0;
    // Decode the whole block even if it exceeds the size limit. The block may add entries to the
    // dynamic table, and later blocks depend on those entries.
    while (at < end) {
      HeaderField field = field(block);
      listBytes += field.size();
      if (listBytes <= LIST_BYTES_MAX) {
        fields.add(field);
      }
    }
    return listBytes <= LIST_BYTES_MAX ? fields : null;
  }

  private HeaderField field(byte[] block) throws ProtocolViolation {
    int first = block[at];
    if ((first & 0x80) != 0) {
      return indexed(integer(block, 0x7f));
    }
    boolean isAdded = (first & 0x40) != 0;
    if (!isAdded && (first & 0x20) != 0) {
      throw malformed("a table size update after a field");
    }
    int nameIndex = integer(block, isAdded ? 0x3f : 0x0f);
    String name = nameIndex == 0 ? string(block) : indexed(nameIndex).name();
    HeaderField field = new HeaderField(name, string(block));
    if (isAdded) {
      add(field);
    }
    return field;
  }

  private HeaderField indexed(int index) throws ProtocolViolation {
    if (index == 0 || index > StaticTable.LAST + count) {
      throw malformed("the unknown index " + index);
    }
    return index <= StaticTable.LAST
        ? StaticTable.get(index)
        : Objects.requireNonNull(table[slot(index - StaticTable.LAST - 1)]);
  }

  private String string(byte[] block) throws ProtocolViolation {
    boolean isCoded = at < end && (block[at] & 0x80) != 0;
    int length = integer(block, 0x7f);
    if (length > end - at) {
      throw malformed("an incomplete string");
    }
    int from = at;
    at += length;
    return isCoded ? Huffman.decode(block, from, at) : new String(block, from, length, ISO_8859_1);
  }

  private int integer(byte[] block, int prefixMask) throws ProtocolViolation {
    if (at == end) {
      throw malformed("an incomplete field");
    }
    int value = block[at++] & prefixMask;
    if (value < prefixMask) {
      return value;
    }
    for (int shift = 0; shift <= INTEGER_SHIFT_MAX && at < end; shift += 7) {
      int next = block[at++];
      value += (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw malformed("a number that is incomplete or too large");
  }

  private void add(HeaderField field) {
    evictTo(tableBytesMax - field.size());
    if (field.size() <= tableBytesMax) {
      newest = slot(-1);
      table[newest] = field;
      count++;
      tableBytes += field.size();
    }
  }

  private void resize(int bytes) throws ProtocolViolation {
    if (bytes > TABLE_BYTES_MAX) {
      throw malformed("a table size above " + TABLE_BYTES_MAX);
    }
    tableBytesMax = bytes;
    evictTo(bytes);
  }

  private void evictTo(int bytes) {
    while (count > 0 && tableBytes > bytes) {
      int oldest = slot(--count);
      tableBytes -= Objects.requireNonNull(table[oldest]).size();
      table[oldest] = null;
    }
  }

  private int slot(int age) {
    return (newest + age) & (SLOTS - 1);
  }

  private static ProtocolViolation malformed(String what) {
    return new ProtocolViolation(ErrorCode.COMPRESSION_ERROR, "a header block has " + what);
  }
}
