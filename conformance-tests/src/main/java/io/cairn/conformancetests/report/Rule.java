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
  /** Checks that neither the rule's ID nor its text is blank. */
  public Rule {
    if (id.isBlank() || sentence.isBlank()) {
      throw new IllegalArgumentException("a rule needs an ID and a sentence, not '" + id + "'");
    }
  }

  /** Creates a rule that has no hint about the likely cause of a violation. */
  public Rule(String id, Demand demand, String sentence, String untested) {
    this(id, demand, sentence, untested, "");
  }

  /** Creates a MUST rule that the kit tests completely. */
  public static Rule must(String id, String sentence) {
    return new Rule(id, Demand.MUST, sentence, "");
  }

  /** Creates a SHOULD rule that the kit tests completely. */
  public static Rule should(String id, String sentence) {
    return new Rule(id, Demand.SHOULD, sentence, "");
  }

  /** Creates a MAY rule that the kit tests completely. */
  public static Rule may(String id, String sentence) {
    return new Rule(id, Demand.MAY, sentence, "");
  }

  /** Returns a copy of this rule with a note on what the kit does not test. */
  public Rule withUntested(String part) {
    return new Rule(id, demand, sentence, part, mistake);
  }

  /** Returns a copy of this rule with a hint about the most likely cause of a violation. */
  public Rule withMistake(String likely) {
    return new Rule(id, demand, sentence, untested, likely);
  }
}
