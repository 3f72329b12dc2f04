// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of {@link io.cairn.spi.decorator} that bind a plugin. */
final class DecoratorRules {
  static final String D1 = "D1";
  static final String D2 = "D2";
  static final String D3 = "D3";
  static final String D4 = "D4";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "decorator",
          List.of(
              Rule.must(D1, "a decorated backend keeps the rules of storage")
                  .withUntested("all but a few short histories; run the storage kit too"),
              Rule.must(D2, "a new instance reads what an earlier one wrote"),
              Rule.must(D3, "commits and other calls reach the wrapped engine"),
              Rule.must(
                  D4,
                  "an exception of the wrapped engine keeps its class, and a wrong option is"
                      + " detected at the start")));

  private DecoratorRules() {}
}
