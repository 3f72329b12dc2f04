// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes or reads the frames that follow the header of an image file.
 *
 * <p>A frame consists of the content length (4 bytes), a cumulative CRC-32C (4 bytes), and the
 * content. The checksum covers the content of this frame and all earlier frames. The last checksum
 * therefore identifies the whole sequence. Each frame is verified before it is decoded.
 */
@OnLane("owner")
final class ImageFrames {
  /**
   * The maximum content size of a frame, in bytes. A frame's content is copied from one view of the
   * index.
   */
  static final int CONTENT_BYTES_MAX = 512 << 10;

  private static final int PREFIX_BYTES = 2 * Integer.BYTES;

  private final DiskFile file;
  private final CRC32C crc = new CRC32C();
  private long position = ImageHeader.BYTES;
  private ByteBuffer content = ByteBuffer.allocate(0);

  ImageFrames(DiskFile file) {
    this.file = file;
  }

  /** Returns the file offset just after the last frame that was written or read. */
  long position() {
    return position;
  }

  /** The checksum of the last frame that was written or read. */
  int checksum() {
    return (int) crc.getValue();
  }

  /** Appends a frame with the remaining bytes of {@code piece}. Does nothing if no bytes remain. */
  void append(ByteBuffer piece) throws IOException {
    int length = piece.remaining();
    if (length > 0) {
      crc.update(piece.duplicate());
      file.write(
          position, ByteBuffer.allocate(PREFIX_BYTES).putInt(length).putInt(checksum()).flip());
      file.write(position + PREFIX_BYTES, piece);
      position += PREFIX_BYTES + length;
    }
  }

  /**
   * Returns the content of the next frame, which is valid until the next call; null at the end of
   * the file.
   *
   * @throws IOException if the frame is damaged
   */
  @Nullable ByteBuffer next() throws IOException {
    if (position == file.size()) {
      return null;
    }
    ByteBuffer prefix = readFully(position, ByteBuffer.allocate(PREFIX_BYTES));
    int length = prefix.getInt();
    if (length <= 0 || length > CONTENT_BYTES_MAX) {
      throw damaged();
    }
    if (content.capacity() < length) {
      content = ByteBuffer.allocate(Math.min(2 * length, CONTENT_BYTES_MAX));
    }
    crc.update(readFully(position + PREFIX_BYTES, content.clear().limit(length)).duplicate());
    if (prefix.getInt() != checksum()) {
      throw damaged();
    }
    position += PREFIX_BYTES + length;
    return content;
  }

  private ByteBuffer readFully(long at, ByteBuffer target) throws IOException {
    int length = target.remaining();
    if (file.read(at, target) < length) {
      throw damaged();
    }
    return target.flip();
  }

  private IOException damaged() {
    return new IOException("the frame at offset " + position + " is damaged");
  }
}
