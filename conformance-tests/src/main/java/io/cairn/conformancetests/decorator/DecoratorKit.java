// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests the storage decorator in a jar that also holds its test fixture. */
public final class DecoratorKit extends FixtureKit<DecoratorFixture> {
  /** Creates the kit for the command-line runner. */
  public DecoratorKit() {
    super(
        DecoratorRules.CATALOGUE,
        "storage decorator",
        DecoratorFixture.class,
        DecoratorFixture::open);
  }

  @Override
  protected Report runSuites(Examination examination, DecoratorFixture fixture) {
    return examination.run(GivenDecoratorConformance.class);
  }
}
