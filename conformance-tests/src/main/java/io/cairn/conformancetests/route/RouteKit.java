// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests the route plugin in a jar that also holds its test fixture. */
public final class RouteKit extends FixtureKit<RouteFixture> {
  /** Creates the kit for the command-line runner. */
  public RouteKit() {
    super(RouteRules.CATALOGUE, "route plugin", RouteFixture.class, RouteFixture::open);
  }

  @Override
  protected Report runSuites(Examination examination, RouteFixture fixture) {
    return examination.run(GivenRouteConformance.class);
  }
}
