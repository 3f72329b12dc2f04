// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ExamplesTest {
  @Test
  void helpOfACommandShowsOnlyItsExamples() {
    assertThat(ToolRun.of("--help").out())
        .contains("Examples:", "cairnutl migrate --", "cairnutl snapshot restore backup.db");
    assertThat(ToolRun.of("snapshot", "--help").out())
        .contains("  cairnutl snapshot restore etcd.db --bump-revision 0\n")
        .doesNotContain("cairnutl migrate");
    assertThat(ToolRun.of("version", "--help").out()).doesNotContain("Examples:");
  }

  /**
   * The test searches the help text, because picocli ignores unknown flags when given {@code
   * --help}.
   */
  @Test
  void examplesUseOnlyDocumentedFlags() {
    for (Examples.Example example : Examples.ALL) {
      String help = ToolRun.of((example.arguments() + " --help").split(" ")).out();
      String options = help.substring(0, help.indexOf("Examples:"));

      assertThat(example.arguments().split(" "))
          .filteredOn(word -> word.startsWith("-"))
          .allSatisfy(flag -> assertThat(options).containsPattern(" " + flag + "[^-\\w]"));
    }
  }
}
