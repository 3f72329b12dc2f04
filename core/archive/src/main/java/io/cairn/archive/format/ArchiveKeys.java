// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.internal.SecretFile;
import io.cairn.spi.environment.ThreadSafe;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The encryption keys of an archive. New objects are encrypted with the first key. Any of the keys
 * can be used for decryption.
 */
@ThreadSafe
public final class ArchiveKeys {
  /** The key set of an unencrypted archive. */
  public static final ArchiveKeys NONE = new ArchiveKeys(List.of(), true);

  private static final int KEY_BYTES = 32;
  private static final String HMAC = "HmacSHA256";

  private final List<Key> keys;
  private final boolean acceptsUnencrypted;

  /**
   * One key from the key file. The key's ID is stored in encrypted objects and does not reveal the
   * key.
   */
  static final class Key {
    private final SecretKeySpec secret;
    private final long id;

    private Key(byte[] bytes) {
      this.secret = new SecretKeySpec(bytes, HMAC);
      this.id = ByteBuffer.wrap(derive("key id")).getLong();
    }

    long id() {
      return id;
    }

    /**
     * Derives the AES key of one object. AES-GCM can safely encrypt only a limited amount of data
     * with one key. With a separate key per object, that limit does not restrict the number of
     * objects.
     */
    SecretKeySpec ofObject(String name) {
      return new SecretKeySpec(derive("object " + name), "AES");
    }

    private byte[] derive(String label) {
      try {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(secret);
        return mac.doFinal(label.getBytes(StandardCharsets.UTF_8));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this Java runtime does not provide " + HMAC, e);
      }
    }
  }

  private ArchiveKeys(List<Key> keys, boolean acceptsUnencrypted) {
    this.keys = List.copyOf(keys);
    this.acceptsUnencrypted = acceptsUnencrypted;
  }

  /**
   * Parses a key file. Each line holds 32 bytes in Base64 or hexadecimal. Empty lines and lines
   * that begin with {@code #} are ignored.
   *
   * @throws IllegalArgumentException if a line is not a key, or there is no key. The message does
   *     not quote the file
   */
  public static ArchiveKeys parse(byte[] file) {
    List<String> lines = SecretFile.of(file).text().lines().map(String::strip).toList();
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.matches("\\p{XDigit}{" + 2 * KEY_BYTES + "}")) {
        keys.add(new Key(HexFormat.of().parseHex(line)));
      } else if (line.matches("[A-Za-z0-9+/]{43}=?")) {
        keys.add(new Key(Base64.getDecoder().decode(line)));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw invalid("line " + (i + 1) + " is not a key of 32 bytes in Base64 or hexadecimal");
      }
    }
    if (keys.isEmpty()) {
      throw invalid("the file contains no key");
    }
    return new ArchiveKeys(keys, false);
  }

  /**
   * Returns a key set that also accepts unencrypted objects. An archive has such objects if
   * encryption was enabled after archiving began.
   */
  public ArchiveKeys withUnencrypted() {
    return new ArchiveKeys(keys, true);
  }

  /**
   * Returns a key set with only the current encryption key. The result can read only the objects
   * that were encrypted with that key.
   */
  public ArchiveKeys withoutOlderKeys() {
    return keys.isEmpty() ? this : new ArchiveKeys(keys.subList(0, 1), false);
  }

  /**
   * Returns the ID of the current encryption key, or the string {@code none} if encryption is
   * disabled.
   */
  @Override
  public String toString() {
    return keys.isEmpty() ? "none" : HexFormat.of().toHexDigits(keys.getFirst().id());
  }

  /** Whether new objects are encrypted. */
  public boolean encrypts() {
    return !keys.isEmpty();
  }

  /** Whether one of the keys has the given ID. */
  public boolean contains(long id) {
    return find(id).isPresent();
  }

  Optional<Key> findEncrypting() {
    return keys.stream().findFirst();
  }

  Optional<Key> find(long id) {
    return keys.stream().filter(key -> key.id() == id).findFirst();
  }

  boolean acceptsUnencrypted() {
    return acceptsUnencrypted;
  }

  private static IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(problem + "; 'openssl rand -base64 32' creates one");
  }
}
