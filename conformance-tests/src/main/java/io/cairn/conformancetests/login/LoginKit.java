// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Consumer;

/** Tests a login plugin that is packaged in a jar together with its test fixture. */
public final class LoginKit implements KitCommand {
  /** Creates the kit for the command-line runner. */
  public LoginKit() {}

  @Override
  public String name() {
    return "login";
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
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    String subject = "login of '" + options.require("--fixture") + "'";
    return FixtureJars.examine(
        options,
        LoginFixture.class,
        LoginFixture::open,
        fixture -> examine(subject, fixture, progress::println));
  }

  static Report examine(String subject, LoginFixture fixture, Consumer<String> progress) {
    return new Examination(LoginRules.CATALOGUE, subject)
        .given(LoginFixture.class, fixture)
        .telling(progress)
        .run(GivenLoginConformance.class);
  }
}
