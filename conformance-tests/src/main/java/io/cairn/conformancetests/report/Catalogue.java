// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All rules of a kit, tested or not, in the order in which the report lists them.
 *
 * @param kit the name of the kit, such as {@code storage}
 * @param rules the rules, with distinct IDs
 */
public record Catalogue(String kit, List<Rule> rules) {
  /** Copies the rules and checks that their IDs are distinct. */
  public Catalogue {
    rules = List.copyOf(rules);
    Set<String> ids = new LinkedHashSet<>();
    for (Rule rule : rules) {
      if (!ids.add(rule.id())) {
        throw new IllegalArgumentException("two rules are called '" + rule.id() + "'");
      }
    }
  }

  /** The rule with this ID. */
  public Optional<Rule> findRule(String id) {
    return rules.stream().filter(rule -> rule.id().equals(id)).findAny();
  }
}
