// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Reads LMDB's list of free pages from the data file, because lmdbjava gives no access to that
 * list.
 *
 * <p>The offsets are those of {@code MDB_meta}, {@code MDB_page} and {@code MDB_node} in version 1
 * of the file format on 64-bit platforms. LMDB has checked the version before this class is used.
 */
final class FreePages {
  private static final int HEADER_BYTES = 16;
  private static final int PAGE_FLAGS = 10;
  private static final int PAGE_LOWER = 12;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int META_FREE_DEPTH = 46;
  private static final int META_FREE_ROOT = 80;
  private static final int META_TRANSACTION = 144;
  private static final int NODE_FLAGS = 4;
  private static final int NODE_KEY_BYTES = 6;
  private static final int NODE_HEADER_BYTES = 8;
  private static final int DATA_IN_OVERFLOW = 1;

  private final FileChannel file;
  private final int pageBytes;
  private final long from;
  private final long to;

  private FreePages(FileChannel file, int pageBytes, long from, long to) {
    this.file = file;
    this.pageBytes = pageBytes;
    this.from = from;
    this.to = to;
  }

  /** Whether all pages from {@code from} (inclusive) to {@code to} (exclusive) are free. */
  static boolean include(Path data, int pageBytes, long from, long to) throws IOException {
    try (FileChannel file = FileChannel.open(data)) {
      return new FreePages(file, pageBytes, from, to).count() == to - from;
    } catch (EOFException | IndexOutOfBoundsException e) {
      return false; // The list itself is truncated or damaged.
    }
  }

  private long count() throws IOException {
    ByteBuffer first = read(0, pageBytes);
    ByteBuffer second = read(pageBytes, pageBytes);
    ByteBuffer meta =
        first.getLong(META_TRANSACTION) < second.getLong(META_TRANSACTION) ? second : first;
    int depth = meta.getChar(META_FREE_DEPTH);
    return depth == 0 ? 0 : count(meta.getLong(META_FREE_ROOT), depth);
  }

  private long count(long number, int depth) throws IOException {
    ByteBuffer page = read(number * pageBytes, pageBytes);
    if ((page.getChar(PAGE_FLAGS) & (depth > 1 ? BRANCH : LEAF)) == 0) {
      return 0;
    }
    long found = 0;
    for (int at = HEADER_BYTES; at < page.getChar(PAGE_LOWER); at += Short.BYTES) {
      int node = page.getChar(at);
      long low = Integer.toUnsignedLong(page.getInt(node));
      long flags = page.getChar(node + NODE_FLAGS);
      if (depth > 1) {
        found += count(low | (flags << Integer.SIZE), depth - 1);
        continue;
      }
      int data = node + NODE_HEADER_BYTES + page.getChar(node + NODE_KEY_BYTES);
      boolean overflows = (flags & DATA_IN_OVERFLOW) != 0;
      long position =
          overflows ? page.getLong(data) * pageBytes + HEADER_BYTES : number * pageBytes + data;
      found += countInList(read(position, low));
    }
    return found;
  }

  /**
   * Counts how many pages of a free list lie in the requested range. The list is stored as a count
   * followed by the page numbers.
   */
  private long countInList(ByteBuffer list) {
    long found = 0;
    for (int i = 1; i <= list.getLong(0); i++) {
      long page = list.getLong(i * Long.BYTES);
      found += page >= from && page < to ? 1 : 0;
    }
    return found;
  }

  private ByteBuffer read(long position, long length) throws IOException {
    if (position < 0 || length > Math.min(Integer.MAX_VALUE, file.size() - position)) {
      throw new EOFException();
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, position + bytes.position()) < 0) {
        throw new EOFException();
      }
    }
    return bytes;
  }
}
