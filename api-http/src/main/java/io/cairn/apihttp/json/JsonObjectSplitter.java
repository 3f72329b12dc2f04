// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits a body into consecutive JSON objects, as they arrive.
 *
 * <p>This class only finds where objects end; the parser decides whether they are well formed.
 */
public final class JsonObjectSplitter {
  private static final byte[] NONE = {};

  private final int bytesMax;

  /** The bytes of the partly received JSON object. The buffer is released after each object. */
  private byte[] buffer = NONE;

  private int size;
  private int depth;
  private boolean inString;
  private boolean escaped;

  /** Creates a splitter that accepts objects of at most {@code bytesMax} bytes. */
  public JsonObjectSplitter(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Consumes the next part of the body.
   *
   * @return false if an object is too large
   */
  public boolean take(ByteBuf part, Consumer<Bytes> objects) {
    while (part.isReadable()) {
      if (size == 0 && part.getUnsignedByte(part.readerIndex()) <= ' ') {
        part.skipBytes(1); // White space between objects.
        continue;
      }
      int end = part.forEachByte(next -> !ends(next));
      int count = end < 0 ? part.readableBytes() : end + 1 - part.readerIndex();
      if (count > bytesMax - size) {
        return false;
      }
      if (size + count > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.clamp(2L * size, size + count, bytesMax));
      }
      part.readBytes(buffer, size, count);
      size += count;
      if (end >= 0) {
        objects.accept(rest());
      }
    }
    return true;
  }

  /** Returns how many bytes of the current JSON object have been received so far. */
  public int size() {
    return size;
  }

  /** Returns the size of the buffer that holds the partly received JSON object. */
  public int capacity() {
    return buffer.length;
  }

  /** Removes and returns the incomplete object; empty if there is none. */
  public Bytes rest() {
    Bytes object = Bytes.of(buffer, 0, size);
    buffer = NONE;
    size = 0;
    return object;
  }

  /** Whether the object ends with this byte. */
  private boolean ends(byte next) {
    if (inString) {
      if (escaped) {
        escaped = false;
      } else if (next == '\\') {
        escaped = true;
      } else if (next == '"') {
        inString = false;
      }
      return false;
    }
    switch (next) {
      case '"' -> inString = true;
      case '{', '[' -> depth++;
      case '}', ']' -> {
        depth--;
        return depth <= 0;
      }
      default -> {
        // Any other byte belongs to a name, a number or punctuation, and cannot end the object.
      }
    }
    return false;
  }
}
