// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Formats that operators pass in place of a backup. Such a file must not be reported as damaged.
 * The tool does not unpack it, because the operator must choose where the plain copy is stored.
 */
enum Wrapping {
  ZIP("PK\\x03\\x04", "is a ZIP archive; unpack it with 'unzip' first"),
  GZIP("\\x1f\\x8b", "is compressed with gzip; unpack it with 'gunzip' first"),
  ZSTD("\\x28\\xb5\\x2f\\xfd", "is compressed with zstd; unpack it with 'unzstd' first"),
  XZ("\\xfd7zXZ", "is compressed with xz; unpack it with 'unxz' first"),
  BZIP2("BZh[1-9]", "is compressed with bzip2; unpack it with 'bunzip2' first"),
  LZ4("\\x04\\x22\\x4d\\x18", "is compressed with LZ4; unpack it with 'unlz4' first"),
  SEVEN_ZIP("7z\\xbc\\xaf", "is a 7-Zip archive; unpack it with '7z x' first"),
  TAR("[^\\x00].{256}ustar", "is a tar archive; unpack it with 'tar -xf' first"),
  ENCRYPTED(
      "age-encryption|Salted__|-----BEGIN (AGE|PGP) |\\x8c.\\x04|(\\x84|\\x85.).\\x03",
      "is encrypted; decrypt it first"),
  BASE64("A{11}EA{9}O3aDO0", "is encoded in Base64; decode it with 'base64 -d' first"),
  ARCHIVE("CAIRNARC", "is an object of a continuous backup; use 'cairnutl archive'"),
  DUMP("PGDMP|--\\n-- PostgreSQL", "is a dump of PostgreSQL; load it into a database instead"),
  SQLITE(
      "SQLite format 3",
      "is an SQLite database; make a backup with 'etcdctl snapshot save', or of kine with 'cairnutl"
          + " snapshot from-kine'"),
  RESPONSE(
      "\\s*(<[?!a-zA-Z]|\\{\\s*\")", "contains HTML, XML or JSON; check how it was downloaded"),
  EMPTY("\\z", "is empty; check the command that saved it");

  private static final int HEAD_BYTES = 512;

  private final Pattern beginning;
  private final String advice;

  Wrapping(String beginning, String advice) {
    this.beginning = Pattern.compile(beginning, Pattern.DOTALL);
    this.advice = advice;
  }

  /** Recognizes a file by its first bytes. A backup begins with a zero, which no format matches. */
  static Optional<Wrapping> of(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String head = new String(in.readNBytes(HEAD_BYTES), ISO_8859_1);
      return Arrays.stream(values())
          .filter(wrapping -> wrapping.beginning.matcher(head).lookingAt())
          .findFirst();
    }
  }

  /** Says what the file is, and what to do with it. */
  String advice() {
    return "the file " + advice;
  }
}
