// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads batches from a buffer. The buffer holds a whole segment, or a part of a segment starting at
 * a known offset.
 */
final class BatchReader {
  /** Receives the frames of a batch. */
  interface Frames {
    /**
     * Receives one frame.
     *
     * @param payload a buffer whose position and limit enclose the payload
     */
    void frame(int kind, byte format, byte flags, long term, long index, ByteBuffer payload);
  }

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer scratch = WalFormat.scratch();
  private final long salt;
  private final ByteBuffer content;
  private final ByteBuffer view;
  private final long base;

  /**
   * Creates a reader for {@code content}, which is little endian.
   *
   * @param base the offset in the segment at which the content begins
   */
  BatchReader(long salt, ByteBuffer content, long base) {
    this.salt = salt;
    this.content = content;
    this.view = content.duplicate().order(content.order());
    this.base = base;
  }

  /** Whether a valid batch header starts at buffer offset {@code at}. */
  boolean isHeader(int at) {
    if (at + WalFormat.BATCH_HEADER_BYTES > content.limit()
        || content.getInt(at + WalFormat.BATCH_MAGIC_AT) != WalFormat.BATCH_MAGIC) {
      return false;
    }
    seedWithHeader(at);
    return content.getInt(at) == (int) crc.getValue();
  }

  int chain(int at) {
    return content.getInt(at + WalFormat.BATCH_CHAIN);
  }

  long commit(int at) {
    return content.getLong(at + WalFormat.BATCH_COMMIT);
  }

  /**
   * Each batch records how much of the log was durable when the batch was written. Returns that log
   * position for the batch at offset {@code at}.
   */
  Position durable(int at) {
    return new Position(
        content.getLong(at + WalFormat.BATCH_DURABLE_SEQUENCE),
        content.getLong(at + WalFormat.BATCH_DURABLE_OFFSET));
  }

  /**
   * Returns the end offset of the batch that starts at offset {@code at}. The result is usable only
   * if the buffer contains the whole batch.
   */
  int end(int at) {
    return at + WalFormat.BATCH_HEADER_BYTES + content.getInt(at + WalFormat.BATCH_BODY);
  }

  /**
   * Whether all frames of the batch at offset {@code at} are intact. The batch's header must be
   * valid.
   */
  boolean isWhole(int at) {
    int end = end(at);
    if (end < at || end > content.limit()) {
      return false;
    }
    seedWithHeader(at);
    int frames = content.getInt(at + WalFormat.BATCH_FRAMES);
    int frameAt = at + WalFormat.BATCH_HEADER_BYTES;
    for (int i = 0; i < frames; i++) {
      int length = frameLength(frameAt, end);
      if (length < 0) {
        return false;
      }
      crc.update(view.limit(frameAt + length).position(frameAt + 4));
      if (content.getInt(frameAt) != (int) crc.getValue()) {
        return false;
      }
      frameAt += length;
    }
    return frameAt == end;
  }

  /** Returns the last checksum in the batch at offset {@code at}. The batch must be intact. */
  int lastChecksum(int at) {
    int frames = content.getInt(at + WalFormat.BATCH_FRAMES);
    int frameAt = at + WalFormat.BATCH_HEADER_BYTES;
    int checksumAt = at;
    for (int i = 0; i < frames; i++) {
      checksumAt = frameAt;
      frameAt += frameLength(frameAt, content.limit());
    }
    return content.getInt(checksumAt);
  }

  /**
   * Passes each frame of the batch at offset {@code at} to {@code target}, in order. The batch must
   * be intact.
   */
  void read(int at, Frames target) {
    int frames = content.getInt(at + WalFormat.BATCH_FRAMES);
    int frameAt = at + WalFormat.BATCH_HEADER_BYTES;
    for (int i = 0; i < frames; i++) {
      int payload = frameAt + WalFormat.FRAME_HEADER_BYTES;
      int length = content.getInt(frameAt + WalFormat.FRAME_LENGTH);
      view.limit(payload + length).position(payload);
      target.frame(
          content.get(frameAt + WalFormat.FRAME_KIND) & 0xff,
          content.get(frameAt + WalFormat.FRAME_FORMAT),
          content.get(frameAt + WalFormat.FRAME_FLAGS),
          content.getLong(frameAt + WalFormat.FRAME_TERM),
          content.getLong(frameAt + WalFormat.FRAME_INDEX),
          view);
      frameAt += WalFormat.frameBytes(length);
    }
  }

  private void seedWithHeader(int at) {
    WalFormat.seed(crc, scratch, salt, base + at);
    crc.update(view.limit(at + WalFormat.BATCH_HEADER_BYTES).position(at + 4));
  }

  /**
   * Returns the length of the frame at offset {@code at}, including its header and padding, or -1
   * if the frame is invalid.
   */
  private int frameLength(int at, int end) {
    if (at + WalFormat.FRAME_HEADER_BYTES > end) {
      return -1;
    }
    int payload = content.getInt(at + WalFormat.FRAME_LENGTH);
    if (payload < 0 || payload > end - at - WalFormat.FRAME_HEADER_BYTES) {
      return -1;
    }
    int length = WalFormat.frameBytes(payload);
    return at + length <= end ? length : -1;
  }
}
