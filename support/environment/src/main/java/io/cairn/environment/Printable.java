// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.store.Bytes;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes the keys and names that clients choose harmless to a terminal. */
public final class Printable {
  private static final Pattern UNSEEN = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
  private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|\\\\)");
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private Printable() {}

  /** Writes invisible characters and malformed bytes as {@code \xNN}, and doubles backslashes. */
  public static String of(Bytes key) {
    String text = key.toUtf8();
    return Bytes.utf8(text).equals(key)
        ? of(text)
        : escape(new String(key.toByteArray(), ISO_8859_1), NOT_ASCII, ISO_8859_1);
  }

  public static String of(String text) {
    return escape(text, UNSEEN, UTF_8);
  }

  /** The inverse of {@link #of(Bytes)}. */
  public static Bytes parse(String text) {
    return Bytes.of(
        ESCAPE
            .matcher(new String(text.getBytes(UTF_8), ISO_8859_1))
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    found.group(1) == null
                        ? "\\"
                        : Character.toString(HexFormat.fromHexDigits(found.group(1)))))
            .getBytes(ISO_8859_1));
  }

  /** Escapes the invisible characters that JSON permits in strings. */
  public static String json(String json) {
    return UNSEEN
        .matcher(json)
        .replaceAll(found ->
            found.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
  }

  private static String escape(String text, Pattern escaped, Charset charset) {
    return escaped
        .matcher(text.replace("\\", "\\\\"))
        .replaceAll(
            found -> Matcher.quoteReplacement(ESCAPES.formatHex(found.group().getBytes(charset))));
  }
}
