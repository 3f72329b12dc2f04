// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of {@link io.cairn.spi.route} that bind a plugin. */
final class RouteRules {
  static final String R1 = "R1";
  static final String R2 = "R2";
  static final String R3 = "R3";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "route",
          List.of(
              Rule.must(R1, "no two routes have the same name"),
              Rule.must(R2, "every request gets a response or a StoreException")
                  .withUntested("failures after a comparison, or after a read that finds a key"),
              Rule.must(R3, "a handler calls the store as its client, and a GET writes nothing")
                  .withUntested(
                      "code that needs particular stored values, a stream or an administrative"
                          + " call; calls to the store that start receives"),
              MetricProbe.RULE));

  private RouteRules() {}
}
