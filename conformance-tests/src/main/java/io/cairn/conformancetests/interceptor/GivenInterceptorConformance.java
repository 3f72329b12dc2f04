// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.conformancetests.report.Given;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the interceptor suite on a fixture that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenInterceptorConformance extends InterceptorConformance {
  private final InterceptorFixture fixture;

  GivenInterceptorConformance(InterceptorFixture fixture) {
    this.fixture = fixture;
  }

  @Override
  protected InterceptorFixture fixture() {
    return fixture;
  }
}
