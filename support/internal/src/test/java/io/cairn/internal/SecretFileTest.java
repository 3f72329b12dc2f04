// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretFileTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"%s", "%s\n", "%s\r", "%s\r\n\r\n", "\n \n%s\n", "\uFEFF%s\r\n", "%s\nnote"})
  void passwordIsTheSameHoweverTheFileWasSaved(String form) throws IOException {
    for (Charset charset : List.of(UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      String mark = charset.equals(UTF_8) ? "" : "\uFEFF";
      byte[] saved = (mark + form.formatted("päss word ")).getBytes(charset);

      assertThat(SecretFile.of(saved).password()).as("in %s", charset).isEqualTo("päss word ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE"})
  void passwordInAnUndeclaredEncodingIsRefused(Charset charset) {
    assertThatThrownBy(
            SecretFile.of((charset.equals(ISO_8859_1) ? "hunter2ä" : "hunter2").getBytes(charset))
                ::password)
        .hasMessageContaining("UTF-8")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void failureDoesNotNameThePath(@TempDir Path directory) throws IOException {
    Path large = Files.write(directory.resolve("hunter2"), new byte[17 << 20]);

    for (Path path : List.of(large, large.resolve("below"), directory.resolve("hunter2.missing"))) {
      assertThatThrownBy(() -> SecretFile.read(path))
          .isInstanceOf(IOException.class)
          .hasNoCause()
          .hasMessageNotContaining("hunter2");
    }
  }
}
