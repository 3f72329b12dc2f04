// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Tests the route plugin in a jar that also holds its test fixture. */
public final class RouteKit extends FixtureKit<RouteFixture> {
  /** Creates the kit for the command-line runner. */
  public RouteKit() {
    super("route", "route plugin", RouteFixture.class, RouteFixture::open);
  }

  @Override
  protected Report examine(String title, RouteFixture fixture, Consumer<String> progress) {
    return new Examination(RouteRules.CATALOGUE, title)
        .given(RouteFixture.class, fixture)
        .telling(progress)
        .run(GivenRouteConformance.class);
  }
}
