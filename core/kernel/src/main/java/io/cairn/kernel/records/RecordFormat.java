// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The stored format of a value: a checksum (four bytes, big endian) followed by the content. The
 * checksum is the CRC-32C of the table's name, the key and the content.
 *
 * <p>Some engines do not check their pages for damage. Also, an engine would not notice if it
 * returned the wrong key's value. The checksum detects both damaged pages and misplaced values
 * before the bytes are used.
 *
 * <p><b>Threads.</b> Immutable.
 */
public final class RecordFormat {

  /** The number of bytes that {@code seal} adds to the content. */
  public static final int CHECKSUM = 4;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final String name;
  private final byte[] nameBytes;

  /** Creates the format for values stored in {@code table}. */
  public RecordFormat(Table table) {
    this.name = table.name();
    this.nameBytes = name.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Prefixes {@code content} with a checksum, and returns the value to store under {@code key}. The
   * result is a new array.
   */
  public Bytes seal(Bytes key, Bytes content) {
    byte[] value = new byte[CHECKSUM + content.length()];
    content.copyTo(value, CHECKSUM);
    INT.set(value, 0, checksum(key, value, CHECKSUM, content.length()));
    return Bytes.of(value);
  }

  /**
   * Verifies the checksum of a stored value, and returns the content without copying it.
   *
   * @throws StorageException.Damaged if the value is not what was stored under {@code key}
   */
  public Bytes open(Bytes key, Bytes value) {
    int length = value.length() - CHECKSUM;
    if (length < 0) {
      throw new StorageException.Damaged(
          "the value of '"
              + key
              + "' in table '"
              + name
              + "' has only "
              + value.length()
              + " bytes");
    }
    int stored = (int) INT.get(value.array(), value.offset());
    int computed = checksum(key, value.array(), value.offset() + CHECKSUM, length);
    if (stored != computed) {
      throw new StorageException.Damaged(
          "the value of '"
              + key
              + "' in table '"
              + name
              + "' has checksum "
              + Integer.toHexString(computed)
              + ", but "
              + Integer.toHexString(stored)
              + " was stored");
    }
    return value.slice(CHECKSUM, value.length());
  }

  private int checksum(Bytes key, byte[] content, int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(nameBytes, 0, nameBytes.length);
    crc.update(key.array(), key.offset(), key.length());
    crc.update(content, at, length);
    return (int) crc.getValue();
  }
}
