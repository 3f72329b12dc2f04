// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Tells damage to RocksDB's list of files from a torn end (S6).
 *
 * <p>RocksDB trusts the length and the type of a record before it verifies the checksum. It takes a
 * record that seems to extend beyond the file for a torn write, opens at the state before it, and
 * deletes all newer data files. But a torn record is not whole, and nothing whole follows it.
 *
 * <p>A record has a checksum, a length, a type and a payload, and lies within one block.
 */
final class Manifest {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int HEADER_BYTES = 7;

  /** The types 1 to 4 are a whole change, and the first, a middle and the last part of one. */
  private static final int TYPE_MAX = 4;

  private final ByteBuffer content;

  private Manifest(byte[] content) {
    this.content = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Throws if the manifest has a damaged record. RocksDB itself reports a missing manifest. */
  static void verify(Path directory) throws IOException {
    String name = Files.readString(directory.resolve("CURRENT"), ISO_8859_1).strip();
    if (!name.matches("MANIFEST-[0-9]{1,20}")) {
      return;
    }
    Path file = directory.resolve(name);
    Manifest manifest;
    try {
      manifest = new Manifest(Files.readAllBytes(file));
    } catch (NoSuchFileException _) {
      return;
    }
    int end = manifest.endOfRecords();
    if (!manifest.isTornFrom(end)) {
      throw new StorageException.Damaged(
          "'%s' has a damaged record at byte %d; unless the member repairs itself, replace it, or restore a backup if it is the only one"
              .formatted(file, end));
    }
  }

  private int endOfRecords() {
    int at = 0;
    while (isRecord(at)) {
      at += HEADER_BYTES + length(at);
      int restOfBlock = Math.floorMod(-at, BLOCK_BYTES);
      at += restOfBlock < HEADER_BYTES ? restOfBlock : 0;
    }
    return at;
  }

  private boolean isTornFrom(int at) {
    int rest = content.limit() - at - HEADER_BYTES;
    return rest < 0
        || (IntStream.rangeClosed(1, TYPE_MAX).noneMatch(type -> hasChecksum(at, type, rest))
            && IntStream.range(at + 1, content.limit()).noneMatch(this::isRecord));
  }

  private boolean isRecord(int at) {
    int rest = content.limit() - at - HEADER_BYTES;
    if (rest < 0 || length(at) > rest) {
      return false;
    }
    int type = content.get(at + TYPE_AT);
    return type >= 1 && type <= TYPE_MAX && hasChecksum(at, type, length(at));
  }

  private int length(int at) {
    return Short.toUnsignedInt(content.getShort(at + LENGTH_AT));
  }

  private boolean hasChecksum(int at, int type, int length) {
    CRC32C crc = new CRC32C();
    crc.update(type);
    crc.update(content.array(), at + HEADER_BYTES, length);
    int masked = Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    return content.getInt(at) == masked;
  }
}
