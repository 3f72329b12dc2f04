// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the suite on an access control implementation that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenAccessConformance extends AccessConformance {
  private final AccessFixture fixture;

  GivenAccessConformance(AccessFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected AccessFixture fixture() {
    return fixture;
  }
}
