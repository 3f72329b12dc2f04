// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;

/** Tests an access control plugin. The plugin and its test fixture must be packaged in a jar. */
public final class AccessKit extends FixtureKit<AccessFixture> {
  /** Creates the kit for the command-line runner. */
  public AccessKit() {
    super(AccessRules.CATALOGUE, "access control", AccessFixture.class, AccessFixture::open);
  }

  @Override
  protected Report runSuites(Examination examination, AccessFixture fixture) {
    return examination.run(GivenAccessConformance.class);
  }
}
