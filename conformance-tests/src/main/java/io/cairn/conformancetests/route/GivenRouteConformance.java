// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the route suite on a fixture that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenRouteConformance extends RouteConformance {
  private final RouteFixture fixture;

  GivenRouteConformance(RouteFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected RouteFixture fixture() {
    return fixture;
  }
}
