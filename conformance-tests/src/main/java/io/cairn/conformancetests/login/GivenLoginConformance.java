// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the login suite on a fixture that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenLoginConformance extends LoginConformance {
  private final LoginFixture fixture;

  GivenLoginConformance(LoginFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected LoginFixture fixture() {
    return fixture;
  }
}
