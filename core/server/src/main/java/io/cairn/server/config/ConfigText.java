// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.config.ConfigException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Decodes a configuration file as section 5.2 of YAML 1.2 specifies. The byte-order mark determines
 * the encoding. Without a mark, the position of the first zero byte decides, and the default is
 * UTF-8. The encoding must be detected because Windows editors may save files as UTF-16.
 */
final class ConfigText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  /** Matches a key at the beginning of a line, and the separator between the key and its value. */
  private static final Pattern KEY = Pattern.compile("(?m)^([ -]*[\"']?[\\w-]+[\"']?:)[ \\t]+");

  /** The white space after a quoted value or a list, up to a comment or the end of the line. */
  private static final Pattern TRAILING = Pattern.compile("(?m)(?<=[\"'\\]}])[ \\t]+(?=#|$)");

  private ConfigText() {}

  /**
   * Returns the text without its byte-order mark.
   *
   * @param file how messages refer to the file
   * @throws ConfigException naming the line that is not in the encoding of the file
   */
  static String decode(byte[] bytes, String file) {
    Charset charset = charsetOf(bytes);
    ByteBuffer input = ByteBuffer.wrap(bytes);
    try {
      String text = charset.newDecoder().decode(input).toString();
      return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      int at = input.position();
      long line = 1 + new String(bytes, 0, at, charset).chars().filter(c -> c == '\n').count();
      throw ConfigException.invalid(
          "%s is not in %s: line %d has the byte 0x%02X; save it as UTF-8"
              .formatted(file, charset, line, bytes[at]));
    }
  }

  /**
   * Replaces tabs with spaces in JSON text and after a key or a value. YAML permits tabs there, but
   * the YAML library rejects them. Tabs used for indentation are left unchanged, because YAML does
   * not define their width.
   */
  static String withoutTabs(String text) {
    return text.stripLeading().startsWith("{")
        ? text.replace('\t', ' ')
        : TRAILING
            .matcher(KEY.matcher(text).replaceAll("$1 "))
            .replaceAll(space -> space.group().replace('\t', ' '));
  }

  private static Charset charsetOf(byte[] bytes) {
    if (bytes.length < 2) {
      return UTF_8;
    }
    int first = bytes[0] & 0xFF;
    int second = bytes[1] & 0xFF;
    if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
      return StandardCharsets.UTF_16BE;
    }
    if ((first == 0xFF && second == 0xFE) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return UTF_8;
  }
}
