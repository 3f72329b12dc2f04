// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JsonStringTest {
  @Test
  void quotesBackslashesAndControlCharactersAreEscaped() {
    assertThat(JsonString.quote("\"a\\b\n\r\t\0\037"))
        .isEqualTo("\"\\\"a\\\\b\\n\\r\\t\\u0000\\u001f\"");
  }

  @Test
  void otherCharactersAreKept() {
    assertThat(JsonString.quote("/ä€ ")).isEqualTo("\"/ä€ \"");
  }

  @Test
  void unpairedSurrogateIsEscaped() {
    assertThat(JsonString.quote(String.valueOf((char) 0xd83d))).isEqualTo("\"\\ud83d\"");
  }
}
