// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The content of a file that holds a secret. Immutable.
 *
 * <p>No exception of this class quotes the content. None names the path either, because an operator
 * may have typed the secret in place of it. Each message completes "cannot read the file: ".
 */
public final class SecretFile {
  private static final int BYTES_MAX = 16 << 20;

  private final byte[] content;

  private SecretFile(byte[] content) {
    this.content = content;
  }

  /** Reads a file or a pipe of at most 16 MiB. This blocks. */
  public static SecretFile read(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] content = in.readNBytes(BYTES_MAX + 1);
      if (content.length > BYTES_MAX) {
        throw new IOException("it is larger than " + BYTES_MAX + " bytes");
      }
      return new SecretFile(content);
    } catch (FileSystemException e) {
      throw withoutPath(e);
    }
  }

  /** Wraps content that has been read already. */
  public static SecretFile of(byte[] content) {
    return new SecretFile(content.clone());
  }

  /** A copy of the content, for a binary secret. */
  public byte[] bytes() {
    return content.clone();
  }

  /**
   * The content as UTF-8, or as UTF-16 if a byte-order mark declares that, without such marks.
   * Invalid bytes become the replacement character.
   */
  public String text() {
    return new String(content, charset()).replace("\uFEFF", "");
  }

  /**
   * The first line that is not blank, or an empty string. Spaces in that line belong to the
   * password.
   *
   * @throws IOException if the line has bytes of another encoding
   */
  public String password() throws IOException {
    String line = text().lines().filter(each -> !each.isBlank()).findFirst().orElse("");
    if (line.contains("\uFFFD") || line.contains("\0")) {
      throw new IOException("it is not in " + charset() + "; save it as UTF-8");
    }
    return line;
  }

  private Charset charset() {
    int mark = content.length < 2 ? 0 : ByteBuffer.wrap(content).getChar();
    return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }

  private static IOException withoutPath(FileSystemException failure) {
    return new IOException(
        switch (failure) {
          case NoSuchFileException missing -> "no such file or directory";
          case AccessDeniedException denied -> "permission denied";
          default -> Objects.requireNonNullElse(failure.getReason(), "it cannot be opened");
        });
  }
}
