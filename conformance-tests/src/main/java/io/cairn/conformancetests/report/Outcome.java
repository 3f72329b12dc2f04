// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/** The outcome of one rule. */
public enum Outcome {
  /** Every test of the rule that applies ran to its end, and passed. */
  PASSED("passed"),
  /**
   * The rule needs a capability that the implementation declares as unsupported. The implementation
   * behaves as the contract requires in that case.
   */
  DECLINED("refused by declaration"),
  /**
   * Tests of the rule failed, but {@link Examination#explain} had declared this as a known
   * deviation.
   */
  EXPLAINED("differs as explained"),
  /** A test of the rule failed. */
  FAILED("failed"),
  /** The rule has no test, or one of its tests did not run to its end. The notes say why. */
  NOT_TESTED("not tested"),
  /** The rule does not apply, given the implementation's capabilities. */
  NOT_APPLICABLE("not applicable");

  private final String words;

  Outcome(String words) {
    this.words = words;
  }

  /** The label that reports show for this outcome. */
  public String words() {
    return words;
  }
}
