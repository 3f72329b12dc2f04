// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OptionsTest {
  @Test
  void valuesStayAsTheyAreTyped() throws CannotRunException {
    Options options =
        Options.parse(
            List.of(
                "--jar", "@a", "--quiet", "--jar=b=${c}", "--jar", "-1", "--jar", "--d", "--jar="),
            Set.of("--quiet"));

    assertThat(options.list("--jar")).containsExactly("@a", "b=${c}", "-1", "--d", "");
    assertThat(options.find("--quiet")).contains("true");
    assertThat(options.find("--d")).isEmpty();
  }
}
