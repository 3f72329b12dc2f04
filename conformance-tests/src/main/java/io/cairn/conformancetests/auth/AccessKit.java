// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.PrintStream;
import java.util.List;

/** Examines access control in a jar, with a fixture in the same jar. */
public final class AccessKit implements KitCommand {
  /** Called by the runner. */
  public AccessKit() {}

  @Override
  public String name() {
    return "auth";
  }

  @Override
  public String summary() {
    return "whether access control keeps the contract io.cairn.spi.auth";
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines("access control");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    String name = options.require("--fixture");
    String subject = "access control of '" + name + "'";
    return FixtureJars.examine(
        options,
        AccessFixture.class,
        AccessFixture::open,
        fixture -> {
          progress.println("examining the " + subject);
          return new AccessExamination(subject, fixture).telling(progress::println).run();
        });
  }
}
