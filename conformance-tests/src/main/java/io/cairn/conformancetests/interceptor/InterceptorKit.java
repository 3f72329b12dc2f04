// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests the interceptor in a jar that also holds its test fixture. */
public final class InterceptorKit extends FixtureKit<InterceptorFixture> {
  /** Creates the kit for the command-line runner. */
  public InterceptorKit() {
    super(
        InterceptorRules.CATALOGUE,
        "interceptor",
        InterceptorFixture.class,
        InterceptorFixture::open);
  }

  @Override
  protected Report runSuites(Examination examination, InterceptorFixture fixture) {
    return examination.run(GivenInterceptorConformance.class);
  }
}
