// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.spi.environment.ThreadSafe;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * Encoded headers or trailers. They use no dynamic table, so one block serves any number of streams
 * and connections.
 */
@ThreadSafe
public final class HeaderBlock {
  final byte[] bytes;

  private HeaderBlock(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Encodes {@code fields}.
   *
   * @throws IllegalArgumentException if they do not fit into one frame
   */
  public static HeaderBlock of(List<HeaderField> fields) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (HeaderField field : fields) {
      int index = StaticTable.indexOf(field);
      if (index != 0) {
        block.write(0x80 | index);
      } else {
        block.write(0); // A zero byte introduces a header with a literal name and a literal value.
        writeString(block, field.name());
        writeString(block, field.value());
      }
    }
    if (block.size() >= Frames.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException("headers of " + block.size() + " bytes exceed a frame");
    }
    return new HeaderBlock(block.toByteArray());
  }

  private static void writeString(ByteArrayOutputStream block, String text) {
    int length = text.length();
    if (length >= 0x7f) {
      block.write(0x7f);
      for (length -= 0x7f; length >= 0x80; length >>>= 7) {
        block.write(0x80 | length);
      }
    }
    block.write(length);
    block.writeBytes(text.getBytes(ISO_8859_1));
  }
}
