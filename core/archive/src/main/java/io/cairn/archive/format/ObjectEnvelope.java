// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The header and trailer around the content of an object. The header holds the name of the object
 * and the length of the content. The trailer is a checksum or an AES-GCM tag, and covers the header
 * too. So a reader can distinguish between truncated, altered and misplaced objects.
 */
final class ObjectEnvelope {
  /** The space that {@link #seal} needs before the content. */
  static final int HEADER_BYTES_MAX = 512;

  /** The space that {@link #seal} needs after the content. */
  static final int TAG_BYTES = 16;

  private static final Bytes MAGIC = Bytes.utf8("CAIRNARC");
  private static final byte UNCOMPRESSED_VERSION = 1;
  private static final byte VERSION = 2;
  private static final byte UNENCRYPTED = 0;
  private static final byte AES_GCM = 1;
  private static final int NONCE_BYTES = 12;
  private static final int CIPHER_AT = 9;
  private static final int NONCE_AT = 18;

  /** The size of the header without the name. */
  private static final int FIXED_BYTES = 36;

  /**
   * The number of bytes encrypted per call to the cipher. Java starts using the processor's AES-GCM
   * instructions only after the cipher has been called many times. Many small calls are therefore
   * twenty times faster than one call for the whole object.
   */
  private static final int SLICE_BYTES = 4 << 10;

  private ObjectEnvelope() {}

  /**
   * Adds the header and trailer to the content, in place, and encrypts the content if there is a
   * key. The content lies in {@code buffer} from {@link #HEADER_BYTES_MAX} to {@code end}.
   */
  static Bytes seal(String name, byte[] buffer, int end, ArchiveKeys keys, Rng rng) {
    ArchiveKeys.Key key = keys.findEncrypting().orElse(null);
    byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
    int length = end - HEADER_BYTES_MAX;
    int start = HEADER_BYTES_MAX - FIXED_BYTES - nameBytes.length;
    ByteBuffer.wrap(buffer, start, HEADER_BYTES_MAX - start)
        .put(MAGIC.asByteBuffer())
        .put(VERSION)
        .put(key == null ? UNENCRYPTED : AES_GCM)
        .putLong(key == null ? 0 : key.id())
        .putLong(key == null ? 0 : rng.next())
        .putInt(key == null ? 0 : (int) rng.next())
        .putInt(length)
        .putShort((short) nameBytes.length)
        .put(nameBytes);
    if (key == null) {
      ByteBuffer.wrap(buffer).putInt(end, checksum(Bytes.of(buffer, start, end - start)));
      return Bytes.of(buffer, start, end - start + Integer.BYTES);
    }
    try {
      Cipher cipher =
          cipher(Cipher.ENCRYPT_MODE, key, name, Bytes.of(buffer, start, HEADER_BYTES_MAX - start));
      int at = HEADER_BYTES_MAX;
      while (end - at > SLICE_BYTES) {
        at += cipher.update(buffer, at, SLICE_BYTES, buffer, at);
      }
      cipher.doFinal(buffer, at, end - at, buffer, at);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
    return Bytes.of(buffer, start, end - start + TAG_BYTES);
  }

  /** Returns the id of the key that the header of {@code object} names, in any format version. */
  static OptionalLong findKeyId(Bytes object) {
    return object.length() >= NONCE_AT
            && object.startsWith(MAGIC)
            && object.byteAt(CIPHER_AT) != UNENCRYPTED
        ? OptionalLong.of(object.slice(CIPHER_AT + 1, NONCE_AT).asByteBuffer().getLong())
        : OptionalLong.empty();
  }

  /**
   * Verifies the object that was stored under {@code name}, and returns its content. Compressed
   * content may expand to {@code bytesMax}.
   */
  static Bytes open(String name, Bytes object, ArchiveKeys keys, long bytesMax)
      throws DamagedObjectException {
    if (!object.startsWith(MAGIC) && !MAGIC.startsWith(object)) {
      throw new DamagedObjectException(name, "is not an object of a Cairn archive");
    }
    if (object.length() < FIXED_BYTES) {
      throw new DamagedObjectException(name, "is truncated to " + object.length() + " bytes");
    }
    ByteBuffer header = object.slice(MAGIC.length(), FIXED_BYTES).asByteBuffer();
    int version = Byte.toUnsignedInt(header.get());
    if (version != VERSION && version != UNCOMPRESSED_VERSION) {
      throw new DamagedObjectException(
          name,
          "has format version " + version + ", but this release reads up to version " + VERSION);
    }
    boolean encrypted = header.get() != UNENCRYPTED;
    long keyId = header.getLong();
    header.position(header.position() + NONCE_BYTES);
    long length = Integer.toUnsignedLong(header.getInt());
    int contentAt = FIXED_BYTES + Short.toUnsignedInt(header.getShort());
    long expected = contentAt + length + (encrypted ? TAG_BYTES : Integer.BYTES);
    if (object.length() != expected) {
      throw new DamagedObjectException(
          name,
          (object.length() < expected ? "is truncated" : "has been altered")
              + (": it has " + object.length() + " bytes instead of " + expected));
    }
    Bytes writtenAs = object.slice(FIXED_BYTES, contentAt);
    if (!writtenAs.equals(Bytes.utf8(name))) {
      throw new DamagedObjectException(
          name, "does not belong here: it was written as '" + writtenAs + "'");
    }
    Bytes stored =
        encrypted
            ? decrypt(name, object, contentAt, requireKey(name, keys, keyId))
            : verify(name, object, contentAt, keys);
    try {
      return version == UNCOMPRESSED_VERSION ? stored : Compression.expand(stored, bytesMax);
    } catch (DataFormatException e) {
      throw DamagedObjectException.malformed(name, e);
    }
  }

  private static ArchiveKeys.Key requireKey(String name, ArchiveKeys keys, long id)
      throws DamagedObjectException {
    String hint =
        keys.findEncrypting().isEmpty()
            ? ", but no --archive-key-file was given"
            : ", which is not in the key file";
    return keys.find(id)
        .orElseThrow(() ->
            new DamagedObjectException(
                name, "is encrypted with key " + HexFormat.of().toHexDigits(id) + hint));
  }

  private static Bytes verify(String name, Bytes object, int contentAt, ArchiveKeys keys)
      throws DamagedObjectException {
    int end = object.length() - Integer.BYTES;
    if (object.slice(end, object.length()).asByteBuffer().getInt()
        != checksum(object.slice(0, end))) {
      throw new DamagedObjectException(name, "has been altered: its checksum does not match");
    }
    if (!keys.acceptsUnencrypted()) {
      throw new DamagedObjectException(
          name,
          "is not encrypted, so its origin cannot be verified (--allow-unencrypted accepts it)");
    }
    return object.slice(contentAt, end);
  }

  private static Bytes decrypt(String name, Bytes object, int contentAt, ArchiveKeys.Key key)
      throws DamagedObjectException {
    try {
      return Bytes.of(
          cipher(Cipher.DECRYPT_MODE, key, name, object.slice(0, contentAt))
              .doFinal(object.array(), object.offset() + contentAt, object.length() - contentAt));
    } catch (AEADBadTagException e) {
      throw new DamagedObjectException(name, "has been altered: it fails authentication");
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private static Cipher cipher(int mode, ArchiveKeys.Key key, String name, Bytes header)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        key.ofObject(name),
        new GCMParameterSpec(
            Byte.SIZE * TAG_BYTES, header.array(), header.offset() + NONCE_AT, NONCE_BYTES));
    cipher.updateAAD(header.array(), header.offset(), header.length());
    return cipher;
  }

  private static int checksum(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }

  private static IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("this Java runtime does not provide AES-256-GCM", cause);
  }
}
