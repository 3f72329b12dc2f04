// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CairnSimTest {
  private static final PrintStream NOWHERE =
      new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

  @Test
  void wrongArgumentsAreNamed() {
    assertRefused("'replay' needs 1 arguments, but got 0", "replay");
    assertRefused("'minimize' needs 2 arguments, but got 1", "minimize", "5");
    assertRefused("argument 1 of 'soak' must be a number, not 'long'", "soak", "long");
    assertRefused("argument 1 of 'hash' must be a number, not 'x'", "hash", "x");
    assertRefused("'hash' needs 1 arguments, but got 0", "hash");
    assertRefused("unknown command 'play'", "play");
    assertRefused("usage: cairn-sim COMMAND");
  }

  @Test
  void malformedFilesAreNamed(@TempDir Path directory) throws IOException {
    String file = Files.writeString(directory.resolve("notes.txt"), "at 5\n").toString();

    assertRefused("cannot read '" + file + "'", "replay", file);
    assertRefused("invalid line in a history: 'at 5'", "check", file);
  }

  private static void assertRefused(String why, String... arguments) {
    assertThatThrownBy(() -> new CairnSim(NOWHERE).run(List.of(arguments)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }
}
