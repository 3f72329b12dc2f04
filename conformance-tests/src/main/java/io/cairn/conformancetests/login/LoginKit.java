// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.List;

/** Tests a login plugin that is packaged in a jar together with its test fixture. */
public final class LoginKit extends FixtureKit<LoginFixture> {
  /** Creates the kit for the command-line runner. */
  public LoginKit() {
    super(LoginRules.CATALOGUE, "login", LoginFixture.class, LoginFixture::open);
  }

  @Override
  public String summary() {
    return "whether a login plugin keeps the contract of PasswordCheck";
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines("password check");
  }

  @Override
  protected Report runSuites(Examination examination, LoginFixture fixture) {
    return examination.run(GivenLoginConformance.class);
  }
}
