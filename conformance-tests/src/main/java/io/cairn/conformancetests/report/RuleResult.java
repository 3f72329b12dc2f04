// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.List;

/**
 * The result of one rule.
 *
 * @param rule the rule
 * @param outcome the overall outcome
 * @param tests the number of its completed tests
 * @param notes what was declined, skipped or explained
 * @param failures the tests that failed
 */
public record RuleResult(
    Rule rule, Outcome outcome, int tests, List<String> notes, List<Failure> failures) {
  /** Copies the lists. */
  public RuleResult {
    notes = List.copyOf(notes);
    failures = List.copyOf(failures);
  }
}
