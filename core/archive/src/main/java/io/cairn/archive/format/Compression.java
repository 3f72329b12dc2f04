// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Compresses the content of an object in independent blocks. Blocks allow compression in place, so
 * a writer needs no second buffer. A table after the blocks holds the stored length of each block
 * and the length of the content. A block that does not shrink is stored as it is.
 */
final class Compression {
  private static final int BLOCK_BYTES = 128 << 10;

  /** Smaller content is not worth the compressor's setup. */
  private static final int CONTENT_BYTES_MIN = 256;

  /** Larger content is not compressed, so a small object cannot exhaust a reader's memory. */
  private static final int CONTENT_BYTES_MAX = 32 << 20;

  /**
   * How many blocks are copied after a block that has not shrunk. Encrypted values do not shrink,
   * and the attempt would limit the throughput of the archive.
   */
  private static final int SKIPPED_BLOCKS = 7;

  private Compression() {}

  /** The space that {@link #compress} needs after content of the given length. */
  static int tableBytes(int length) {
    return Integer.BYTES * (Math.ceilDiv(length, BLOCK_BYTES) + 1);
  }

  /** Compresses {@code buffer} from {@code start} to {@code end}, and returns the new end. */
  static int compress(byte[] buffer, int start, int end) {
    int length = end - start;
    ByteBuffer table = ByteBuffer.allocate(tableBytes(length));
    byte[] scratch = new byte[Math.min(length, BLOCK_BYTES)];
    int skipped = length < CONTENT_BYTES_MIN || length > CONTENT_BYTES_MAX ? Integer.MAX_VALUE : 0;
    int to = start;
    for (int from = start; from < end; from += BLOCK_BYTES) {
      Bytes block = Bytes.of(buffer, from, Math.min(BLOCK_BYTES, end - from));
      Bytes stored = block;
      if (skipped-- == 0) {
        stored = deflate(block, scratch);
        skipped = stored.length() == block.length() ? SKIPPED_BLOCKS : 0;
      }
      stored.copyTo(buffer, to);
      to += stored.length();
      table.putInt(stored.length());
    }
    Bytes.of(table.putInt(length).array()).copyTo(buffer, to);
    return to + table.capacity();
  }

  /**
   * Returns the content that was compressed to {@code stored}.
   *
   * @throws DataFormatException if the data is malformed, or the content exceeds {@code bytesMax}
   */
  static Bytes expand(Bytes stored, long bytesMax) throws DataFormatException {
    int size = stored.length();
    require(size >= Integer.BYTES, "its length is missing");
    int length = stored.slice(size - Integer.BYTES, size).asByteBuffer().getInt();
    require(
        length >= 0 && length <= Math.min(bytesMax, Math.max(size, CONTENT_BYTES_MAX)),
        "its length exceeds the limit");
    int tableAt = size - tableBytes(length);
    require(tableAt >= 0, "its table is incomplete");
    if (tableAt == length) {
      return stored.slice(0, length);
    }
    ByteBuffer table = stored.slice(tableAt, size).asByteBuffer();
    byte[] content = new byte[length];
    int from = 0;
    for (int to = 0; to < length; to += BLOCK_BYTES) {
      int storedBytes = table.getInt();
      require(storedBytes > 0 && storedBytes <= tableAt - from, "a block is out of bounds");
      inflate(stored.slice(from, from + storedBytes), content, to);
      from += storedBytes;
    }
    return Bytes.of(content);
  }

  /** Returns {@code block} itself unless compression saves an eighth. */
  private static Bytes deflate(Bytes block, byte[] scratch) {
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(block.array(), block.offset(), block.length());
      deflater.finish();
      int length = deflater.deflate(scratch, 0, block.length() / 8 * 7);
      return deflater.finished() ? Bytes.of(scratch, 0, length) : block;
    }
  }

  private static void inflate(Bytes block, byte[] content, int at) throws DataFormatException {
    int length = Math.min(BLOCK_BYTES, content.length - at);
    if (block.length() == length) {
      block.copyTo(content, at);
      return;
    }
    try (Inflater inflater = new Inflater()) {
      inflater.setInput(block.array(), block.offset(), block.length());
      require(
          inflater.inflate(content, at, length) == length && inflater.finished(),
          "a block has the wrong length");
    }
  }

  private static void require(boolean holds, String otherwise) throws DataFormatException {
    if (!holds) {
      throw new DataFormatException(otherwise);
    }
  }
}
