// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Encodes batches, one after another, into a single off-heap buffer. The file is written directly
 * from that buffer.
 */
final class BatchWriter {
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer scratch = WalFormat.scratch();
  private ByteBuffer buffer;
  private int batchAt;
  private int frames;

  BatchWriter(int initialBytes) {
    // The buffer grows only when a frame is added. The segment header and the batch header are
    // written before the first frame, so both must fit into the initial buffer.
    buffer = allocate(Math.max(initialBytes, WalFormat.FIRST_BATCH + WalFormat.BATCH_HEADER_BYTES));
  }

  /** The number of buffered bytes. */
  int size() {
    return buffer.position();
  }

  /** Clears the buffer, writes the segment header, and begins a batch after that header. */
  void begin(SegmentHeader header) {
    buffer.clear();
    header.write(buffer);
    beginBatch();
  }

  void begin() {
    buffer.clear();
    beginBatch();
  }

  private void beginBatch() {
    batchAt = buffer.position();
    frames = 0;
    buffer.position(batchAt + WalFormat.BATCH_HEADER_BYTES);
  }

  void add(
      int kind,
      byte format,
      byte flags,
      long term,
      long index,
      byte[] payload,
      int from,
      int length) {
    int size = WalFormat.frameBytes(length);
    if (buffer.remaining() < size) {
      grow(size);
    }
    int at = buffer.position();
    buffer.putInt(at + WalFormat.FRAME_LENGTH, length);
    buffer.putLong(at + WalFormat.FRAME_TERM, term);
    buffer.putLong(at + WalFormat.FRAME_INDEX, index);
    // The upper 32 bits are zero. They are reserved for the ID of the payload's encryption key.
    buffer.putLong(at + WalFormat.FRAME_KIND, kind | (format & 0xffL) << 8 | (flags & 0xffL) << 16);
    // The payload is padded with zeros to a multiple of 8 bytes. Zero the frame's last 8 bytes
    // first, and then copy the payload over them.
    if ((length & 7) != 0) {
      buffer.putLong(at + size - 8, 0);
    }
    buffer.put(at + WalFormat.FRAME_HEADER_BYTES, payload, from, length);
    buffer.position(at + size);
    frames++;
  }

  /**
   * Completes the batch and makes the buffer ready to be written.
   *
   * @param batchOffset the file offset at which the batch starts; any segment header in the buffer
   *     precedes this offset
   * @return the last checksum, which becomes the chain field of the next batch
   */
  int finish(long salt, long batchOffset, Position durable, long commit, int chain) {
    int end = buffer.position();
    buffer.putInt(batchAt + WalFormat.BATCH_MAGIC_AT, WalFormat.BATCH_MAGIC);
    buffer.putInt(batchAt + WalFormat.BATCH_BODY, end - batchAt - WalFormat.BATCH_HEADER_BYTES);
    buffer.putInt(batchAt + WalFormat.BATCH_FRAMES, frames);
    buffer.putLong(batchAt + WalFormat.BATCH_DURABLE_SEQUENCE, durable.sequence());
    buffer.putLong(batchAt + WalFormat.BATCH_DURABLE_OFFSET, durable.offset());
    buffer.putLong(batchAt + WalFormat.BATCH_COMMIT, commit);
    buffer.putLong(batchAt + WalFormat.BATCH_CHAIN, chain & 0xffffffffL);
    WalFormat.seed(crc, scratch, salt, batchOffset);
    int at = batchAt;
    int length = WalFormat.BATCH_HEADER_BYTES;
    int checksum = 0;
    for (int frame = 0; frame <= frames; frame++) {
      crc.update(buffer.limit(at + length).position(at + 4));
      checksum = (int) crc.getValue();
      buffer.putInt(at, checksum);
      at += length;
      if (frame < frames) {
        buffer.limit(buffer.capacity());
        length = WalFormat.frameBytes(buffer.getInt(at + WalFormat.FRAME_LENGTH));
      }
    }
    buffer.limit(end).position(0);
    frames = 0;
    return checksum;
  }

  /** Extends the bytes to write beyond the finished batch. The next batch overwrites them. */
  void appendZeros(byte[] zeros, int length) {
    buffer.position(buffer.limit()).limit(buffer.capacity());
    if (buffer.remaining() < length) {
      grow(length);
    }
    buffer.put(zeros, 0, length).flip();
  }

  /** Returns the bytes to write. Call {@link #finish} first. */
  ByteBuffer buffer() {
    return buffer;
  }

  private void grow(int size) {
    int needed = buffer.position() + size;
    ByteBuffer larger =
        allocate(Math.max(buffer.capacity() * 2, Integer.highestOneBit(needed) * 2));
    larger.put(buffer.flip());
    buffer = larger;
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
