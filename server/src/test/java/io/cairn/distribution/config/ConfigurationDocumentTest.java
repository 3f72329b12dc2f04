// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.plugin.Option;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the documentation of the options matches the option table. */
final class ConfigurationDocumentTest {
  private static final Path DOCUMENT = Path.of("..", "docs", "reference", "configuration.md");
  private static final String WORKS = "## Options that work";
  private static final String NO_EFFECT = "## Options that are accepted and have no effect";
  private static final String END = "## Signals and exit codes";

  @Test
  void everyOptionStandsInTheSectionThatSaysWhatItDoes() throws Exception {
    String text = Files.readString(DOCUMENT);
    String works = text.substring(text.indexOf(WORKS), text.indexOf(NO_EFFECT));
    String noEffect = text.substring(text.indexOf(NO_EFFECT), text.indexOf(END));

    for (Option option : Standard.TABLE.all()) {
      String shown = "`--" + option.name() + "`";
      assertThat(option.ignoredBecause().isEmpty() ? works : noEffect).contains(shown);
    }
  }
}
