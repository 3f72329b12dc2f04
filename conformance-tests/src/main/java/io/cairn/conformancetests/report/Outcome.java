// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/** The outcome of one rule. */
public enum Outcome {
  /** Every test of the rule passed. */
  PASSED("passed"),
  /**
   * The subject declares that it lacks the capability, and it behaves as the contract requires in
   * that case.
   */
  DECLINED("refused by declaration"),
  /** Tests failed, as declared by {@link Examination#explain}. */
  EXPLAINED("differs as explained"),
  /** A test of the rule failed. */
  FAILED("failed"),
  /** No test of the rule completed. */
  NOT_TESTED("not tested"),
  /** The rule does not apply to a subject with these capabilities. */
  NOT_APPLICABLE("not applicable");

  private final String words;

  Outcome(String words) {
    this.words = words;
  }

  /** The text for reports. */
  public String words() {
    return words;
  }
}
