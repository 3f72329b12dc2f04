// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;

/** Encodes strings as UTF-8, and rejects those that UTF-8 cannot represent. */
final class Utf8 {
  private Utf8() {}

  /**
   * Encodes {@code text}, and rejects unpaired surrogates. The JDK would encode them as '?', so
   * distinct keys would collide.
   */
  static Bytes encode(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        throw new IllegalArgumentException(
            "the string has an unpaired surrogate at index " + i + ", which UTF-8 cannot encode");
      }
      i += Character.charCount(codePoint);
    }
    return Bytes.utf8(text);
  }
}
