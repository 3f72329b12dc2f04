// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.List;
import java.util.stream.Stream;

/** Which tests an examination runs. The command line sets the system properties. */
record Selection(List<String> rules, boolean failsFast) {
  static Selection ofThisRun() {
    return new Selection(
        Stream.of(System.getProperty("cairn.kit.rules", "").split(",", -1))
            .filter(each -> !each.isEmpty())
            .toList(),
        Boolean.getBoolean("cairn.kit.fail-fast"));
  }

  /** Whether a rule is selected, by its id or by its group. */
  boolean wants(String id) {
    return rules.isEmpty() || rules.contains(id) || rules.contains(id.replaceAll("-\\d+$", ""));
  }
}
