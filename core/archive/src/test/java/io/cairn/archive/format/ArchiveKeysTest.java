// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests key files in the various forms in which users save them. */
final class ArchiveKeysTest {
  private static final String HEX =
      "00010203040506070809ffbf0c0d0e0f101112131415161718191a1b1c1d1e1f";
  private static final String BASE64 =
      Base64.getEncoder().encodeToString(HexFormat.of().parseHex(HEX));

  static final List<byte[]> SAME_KEY =
      List.of(
          utf8(BASE64 + "\n"),
          utf8(HEX.toUpperCase(Locale.ROOT)),
          utf8("\ufeff# current\r\n\r\n  " + BASE64 + " \r\n" + "f".repeat(64)),
          ("\ufeff" + BASE64 + "\r\n").getBytes(StandardCharsets.UTF_16LE));

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @FieldSource("SAME_KEY")
  void formDoesNotChangeTheKey(byte[] file) {
    assertThat(ArchiveKeys.parse(file)).hasToString(ArchiveKeys.parse(utf8(HEX)).toString());
  }

  @Test
  void passwordIsRefusedWithoutBeingQuoted() {
    assertThatThrownBy(() -> ArchiveKeys.parse(utf8(HEX + "\nhunter2")))
        .hasMessageStartingWith("line 2 is not a key")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void fileWithoutAKeyIsRefused() {
    assertThatThrownBy(() -> ArchiveKeys.parse(utf8("# none\n")))
        .hasMessageStartingWith("the file contains no key");
  }
}
