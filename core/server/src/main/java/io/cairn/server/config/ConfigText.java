// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Turns the bytes of a YAML file into text that the YAML library accepts. */
final class ConfigText {
  /** Matches a key at the beginning of a line, and the separator between the key and its value. */
  private static final Pattern KEY = Pattern.compile("(?m)^([ -]*[\"']?[\\w-]+[\"']?:)[ \\t]+");

  /** The white space after a quoted value or a list, up to a comment or the end of the line. */
  private static final Pattern TRAILING = Pattern.compile("(?m)(?<=[\"'\\]}])[ \\t]+(?=#|$)");

  private ConfigText() {}

  /**
   * Decodes UTF-8, or the encoding that a byte-order mark declares.
   *
   * @param file how messages refer to the file
   */
  static String decode(byte[] bytes, String file) {
    try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      String text = reader.readAllAsString();
      if (text.indexOf('\0') >= 0) {
        throw ConfigException.invalid(file + " has zero bytes, as UTF-16 does; save it as UTF-8");
      }
      return text;
    } catch (IOException e) {
      throw ConfigException.invalid(file + " has bytes of another encoding; save it as UTF-8");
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
}
