// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/**
 * One rule of a contract.
 *
 * @param id its name in the contract, such as {@code S4}
 * @param demand whether it is a MUST, a SHOULD or a MAY
 * @param sentence the rule in one sentence
 * @param untested the part that no test of the kit covers, and why; empty if there is none
 * @param mistake the most likely cause of a violation; empty if there is none
 */
public record Rule(String id, Demand demand, String sentence, String untested, String mistake) {
  /** Checks that the sentence is not empty. */
  public Rule {
    if (id.isBlank() || sentence.isBlank()) {
      throw new IllegalArgumentException("a rule needs an ID and a sentence, not '" + id + "'");
    }
  }

  /** A rule without a typical cause of violations. */
  public Rule(String id, Demand demand, String sentence, String untested) {
    this(id, demand, sentence, untested, "");
  }

  /** A MUST that is completely tested. */
  public static Rule must(String id, String sentence) {
    return new Rule(id, Demand.MUST, sentence, "");
  }

  /** A SHOULD that is completely tested. */
  public static Rule should(String id, String sentence) {
    return new Rule(id, Demand.SHOULD, sentence, "");
  }

  /** A MAY that is completely tested. */
  public static Rule may(String id, String sentence) {
    return new Rule(id, Demand.MAY, sentence, "");
  }

  /** This rule with a part that is not tested. */
  public Rule withUntested(String part) {
    return new Rule(id, demand, sentence, part, mistake);
  }

  /** Returns this rule with the most likely cause of a violation. */
  public Rule withMistake(String likely) {
    return new Rule(id, demand, sentence, untested, likely);
  }
}
