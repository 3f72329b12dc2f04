// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of {@link io.cairn.spi.decorator} that the storage kit does not test. */
final class DecoratorRules {
  static final String D2 = "D2";
  static final String D3 = "D3";
  static final String D4 = "D4";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "decorator",
          List.of(
              Rule.must(D2, "a new instance reads what an earlier one wrote")
                  .withMistake(
                      "a dictionary or key exists only in memory, or in a file of its own"),
              Rule.must(D3, "commits and other calls reach the wrapped engine")
                  .withMistake("a batch is split, or stopReclaiming is left at its default"),
              Rule.must(D4, "an exception of the wrapped engine keeps its class")
                  .withMistake("the decorator catches too much")
                  .withUntested("wrong options")));

  private DecoratorRules() {}
}
