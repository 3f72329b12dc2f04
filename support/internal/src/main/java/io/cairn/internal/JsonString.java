// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import java.util.HexFormat;

/** Writes JSON string literals (RFC 8259, section 7). */
public final class JsonString {
  private JsonString() {}

  /**
   * Returns {@code text} in double quotes, with quotes, backslashes and control characters escaped.
   * Surrogates are escaped too, because an unpaired one cannot be encoded in UTF-8.
   */
  public static String quote(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"', '\\' -> out.append('\\').append(c);
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          if (c < ' ' || Character.isSurrogate(c)) {
            out.append("\\u").append(HexFormat.of().toHexDigits(c));
          } else {
            out.append(c);
          }
        }
      }
    }
    return out.append('"').toString();
  }
}
