// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tests of a kit, whose names end with the rule that their plugin breaks. */
public abstract class WrongPlugins {
  protected abstract Catalogue catalogue();

  @Test
  final void everyRuleHasAWrongPlugin() {
    assertThat(
            Stream.of(getClass().getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .map(method -> method.getName().replaceAll(".*Breaks", "")))
        .containsAll(catalogue().rules().stream().map(Rule::id).toList());
  }
}
