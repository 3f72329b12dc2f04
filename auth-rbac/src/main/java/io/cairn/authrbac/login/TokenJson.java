// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Decodes the JSON of a signed token and checks its nesting depth before jose4j reads it. The
 * library prints unexpected values recursively in its error messages, so deeply nested JSON would
 * overflow the stack.
 */
final class TokenJson {
  private static final int DEPTH_MAX = 64;

  private TokenJson() {}

  /**
   * Checks the header and the payload of a token, and returns the payload.
   *
   * @throws TokenRefusal if the header or the payload is missing, not Base64, or nested too deeply
   */
  static String payloadOf(String token) {
    int first = token.indexOf('.');
    int last = token.lastIndexOf('.');
    if (first == last) {
      throw new TokenRefusal(TokenRefusal.Why.MALFORMED);
    }
    var _ = decode(token.substring(0, first));
    return decode(token.substring(first + 1, last));
  }

  private static String decode(String part) {
    String json;
    try {
      json = new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new TokenRefusal(TokenRefusal.Why.MALFORMED);
    }
    int depth = 0;
    boolean inString = false;
    for (int i = 0; i < json.length(); i++) {
      char next = json.charAt(i);
      if (next == '"') {
        inString = !inString;
      } else if (inString) {
        i += next == '\\' ? 1 : 0;
      } else if (next == ']' || next == '}') {
        depth--;
      } else if ((next == '[' || next == '{') && ++depth > DEPTH_MAX) {
        throw new TokenRefusal(TokenRefusal.Why.MALFORMED);
      }
    }
    return json;
  }
}
