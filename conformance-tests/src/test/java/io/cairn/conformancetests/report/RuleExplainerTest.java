// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class RuleExplainerTest {
  private static final Catalogue CATALOGUE =
      new Catalogue(
          "sample",
          List.of(Rule.must("R1", "two and two are four").withMistake("one was left out")));

  @TestsRule("R1")
  static final class SampleSuite {
    @RegisterExtension static final RuleExplainer EXPLAINER = new RuleExplainer(CATALOGUE);

    @Nested
    class Sums {
      @Test
      void addsUp() {
        assertThat(2 + 1).isEqualTo(4);
      }

      @Test
      void assertsInALibrary() {
        AssertionError failed = new AssertionError("end=0x0");
        failed.setStackTrace(
            new StackTraceElement[] {new StackTraceElement("org.acme.Log", "seek", "Log.java", 9)});
        throw failed;
      }

      @Test
      void throwsNothing() {
        throw new IllegalStateException("no numbers", new ArithmeticException("overflow"));
      }
    }
  }

  @Test
  void failureNamesTheRuleTheMistakeAndWhatWasMeasuredAndExpected() {
    Report report = new Examination(CATALOGUE, "a subject").run(SampleSuite.class);

    assertThat(report.results().getFirst().failures())
        .hasSize(3)
        .allSatisfy(failure ->
            assertThat(failure.message())
                .contains("R1: two and two are four\nlikely cause: one was left out\n"))
        .anySatisfy(failure ->
            assertThat(failure.message()).contains("expected: 4", "was: 3").doesNotContain("-ea"))
        .anySatisfy(
            failure -> assertThat(failure.message()).contains("end=0x0", "Log.java:9", "-ea"))
        .anySatisfy(failure ->
            assertThat(failure.message())
                .contains("no numbers\ncaused by: java.lang.ArithmeticException: overflow"));
  }
}
