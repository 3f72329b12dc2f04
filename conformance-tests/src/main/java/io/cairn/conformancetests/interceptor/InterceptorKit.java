// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Tests the interceptor in a jar that also holds its test fixture. */
public final class InterceptorKit extends FixtureKit<InterceptorFixture> {
  /** Creates the kit for the command-line runner. */
  public InterceptorKit() {
    super("interceptor", "interceptor", InterceptorFixture.class, InterceptorFixture::open);
  }

  @Override
  protected Report examine(String title, InterceptorFixture fixture, Consumer<String> progress) {
    return new Examination(InterceptorRules.CATALOGUE, title)
        .given(InterceptorFixture.class, fixture)
        .telling(progress)
        .run(GivenInterceptorConformance.class);
  }
}
